# shellcheck shell=bash
# Sourced by `run`: records in JSON are posted to one node.

HTTP_SECONDS="${HTTP_SECONDS:-10}"   # measured for each size of batch, after as long to warm up

http() {
  local round batch
  for ((round = 1; round <= ROUNDS; round++)); do
    say "http: round $round of $ROUNDS"
    start_akkord "$WORK/data"
    for batch in 100 1; do
      "$HOME_OF_AKKORD/bin/akkord" topic create "posted-$batch" --partitions "$PARTITIONS" --server "127.0.0.1:$GRPC_PORT" >/dev/null
      client Post "http://127.0.0.1:$GRPC_PORT/topics/posted-$batch" "$PARTITIONS" "$batch" "$HTTP_SECONDS" >>"$WORK/http-$batch"
    done
    end TERM "$NODE"
    rm -rf "$WORK/data"
  done
  result "REST produce, 100 records a request" records/s "$WORK/http-100"
  result "REST produce, one record a request" records/s "$WORK/http-1"
}
