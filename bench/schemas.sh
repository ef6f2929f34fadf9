# shellcheck shell=bash
# Sourced by `run`: many schemas are registered at one node with the default heap, which is then killed and started again.

SCHEMAS="${SCHEMAS:-100000}"

live_heap_mib() { # pid
  "${JAVA_HOME:+$JAVA_HOME/bin/}jcmd" "$1" GC.class_histogram | awk '/^Total/ { printf "%.0f\n", $3 / 1048576 }'
}

schemas() {
  local round begun
  for ((round = 1; round <= ROUNDS; round++)); do
    say "schemas: round $round of $ROUNDS"
    start_akkord "$WORK/data"
    client Subjects "http://127.0.0.1:$GRPC_PORT" register "$SCHEMAS" >>"$WORK/schemas-registered"
    live_heap_mib "$NODE" >>"$WORK/schemas-heap"
    end KILL "$NODE"
    begun="$(date +%s%3N)"
    start_akkord "$WORK/data"
    client Subjects "http://127.0.0.1:$GRPC_PORT" read 1 >/dev/null
    echo "$(($(date +%s%3N) - begun))" >>"$WORK/schemas-recovered"
    client Subjects "http://127.0.0.1:$GRPC_PORT" read "$SCHEMAS" >>"$WORK/schemas-read"
    end TERM "$NODE"
    rm -rf "$WORK/data"
  done
  result "schemas registered" "a second" "$WORK/schemas-registered"
  result "live heap with $SCHEMAS schemas" MiB "$WORK/schemas-heap"
  result "from a start after kill -9 to the first schema" ms "$WORK/schemas-recovered"
  result "schemas read by id, not cached" "a second" "$WORK/schemas-read"
}
