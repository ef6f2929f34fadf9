# shellcheck shell=bash
# Sourced by `run`: messages of 1 KiB go through one node's STOMP port.

STOMP_MESSAGES="${STOMP_MESSAGES:-200000}"   # deliveries in each case, after as many to warm up

stomp_case() { # name, destination, subscribers
  local messages=$((STOMP_MESSAGES / $3)) before
  client Stomp "$STOMP_PORT" "$2" "$messages" "$3" >/dev/null
  before="$(cpu_seconds "$NODE")"
  client Stomp "$STOMP_PORT" "$2" "$messages" "$3" >>"$WORK/stomp-$1-rate"
  awk -v before="$before" -v after="$(cpu_seconds "$NODE")" -v n="$STOMP_MESSAGES" \
    'BEGIN { printf "%.1f\n", (after - before) * 1e6 / n }' >>"$WORK/stomp-$1-cpu"
}

stomp() {
  local round name
  for ((round = 1; round <= ROUNDS; round++)); do
    say "stomp: round $round of $ROUNDS"
    STOMP_PORT="$(free_ports 1)"
    AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} -Dakkord.stomp.port=$STOMP_PORT" start_akkord "$WORK/data"
    stomp_case queue /queue/load 1
    stomp_case topic /topic/load 1
    stomp_case fan-out /topic/load 20
    end TERM "$NODE"
    rm -rf "$WORK/data"
  done
  for name in queue topic fan-out; do
    result "STOMP $name, sent" messages/s "$WORK/stomp-$name-rate"
    result "STOMP $name, the node's CPU for a delivery" µs "$WORK/stomp-$name-cpu"
  done
}
