# shellcheck shell=bash
# Sourced by `run`: a share group on three nodes of Akkord and of Apache Kafka in turn.

SHARE_RECORDS="${SHARE_RECORDS:-3000000}"
SHARE_RUNS="${SHARE_RUNS:-6}" # each with a new group; the brokers' code is compiled by the last ones
SHARE_RECORD_BYTES=200
SHARE_PARTITIONS=6
SHARE_MEMBERS=4

shares() {
  local round which node run rate cpu
  build_kafka
  NODES=(0 0 0 0)
  for ((round = 1; round <= ROUNDS; round++)); do
    for which in $(brokers_in_turn "$round"); do
      say "shares: round $round of $ROUNDS, $which"
      start_three "$which"
      replicated work "$SHARE_PARTITIONS"
      RECORD_BYTES=$SHARE_RECORD_BYTES send work "$SHARE_RECORDS" "batch.size=131072 linger.ms=5" >/dev/null
      tool Shares "$AT" work "$SHARE_RECORDS" "$SHARE_MEMBERS" "$SHARE_RUNS" "${NODES[@]:1}" >"$WORK/shares"
      while read -r run rate cpu; do
        echo "$rate" >>"$WORK/$which-shares-$run"
        echo "$cpu" >>"$WORK/$which-shares-cpu-$run"
      done <"$WORK/shares"
      for node in 1 2 3; do end 9 "${NODES[$node]}"; done
      rm -rf "$WORK/data"
    done
  done
  for ((run = 1; run <= SHARE_RUNS; run++)); do
    beside "share group, three nodes, run $run" /s "shares-$run"
    beside "  CPU of all a record" µs "shares-cpu-$run"
  done
}
