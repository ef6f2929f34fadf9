# shellcheck shell=bash
# Sourced by `run`, after cluster.sh: this checkout and a built one in OTHER_BUILD in turn, for what a change costs.

BUILDS_WARM_RECORDS=${BUILDS_WARM_RECORDS:-400000} # of each kind
BUILDS_RECORDS=${BUILDS_RECORDS:-300000}           # of each send
BUILDS_SENDS=${BUILDS_SENDS:-3}

one_node_of_build() { # this|other
  local before grpc
  read -r GRPC_PORT KAFKA_PORT CLUSTER_PORT <<<"$(free_ports 3)"
  grpc="127.0.0.1:$GRPC_PORT"
  first_akkord "$WORK/data" first && note "$1-first"
  client Load create "$grpc" warm "$PARTITIONS"
  client Load produce "$grpc" warm "$MIB" "$RECORD_BYTES" "$BATCH_BYTES" >/dev/null
  client Load fetch "$grpc" warm >/dev/null
  client Load create "$grpc" load "$PARTITIONS"
  before="$(cpu_seconds "$NODE")"
  client Load produce "$grpc" load "$MIB" "$RECORD_BYTES" "$BATCH_BYTES" >>"$WORK/$1-in"
  per_gib "$before" "$(cpu_seconds "$NODE")" "$MIB" >>"$WORK/$1-in-cpu"
  before="$(cpu_seconds "$NODE")"
  client Load fetch "$grpc" load >>"$WORK/$1-out"
  per_gib "$before" "$(cpu_seconds "$NODE")" "$MIB" >>"$WORK/$1-out-cpu"
  end 9 "$NODE"
  rm -rf "$WORK/data"
}

three_nodes_of_build() { # this|other
  local node KAFKA_RECORDS=$BUILDS_RECORDS SENDS=$BUILDS_SENDS THREE_WARM_RECORDS=$BUILDS_WARM_RECORDS
  start_three akkord
  produce "$1"
  replicated pings 1
  tool Ping "$AT" pings "$LATENCY_MESSAGES" | awk '{ print $1 }' >>"$WORK/$1-three-p50"
  for node in 1 2 3; do end 9 "${NODES[$node]}"; done
  rm -rf "$WORK/data"
}

of_both_builds() { # label, unit, suffix of the two files
  result "$1: this build" "$2" "$WORK/this-$3"
  result "$1: the other" "$2" "$WORK/other-$3"
  ratio "$1: ratio" "$WORK/this-$3" "$WORK/other-$3"
}

builds() {
  local round which this=$HOME_OF_AKKORD HOME_OF_AKKORD
  [ -x "${OTHER_BUILD:-}/bin/akkord" ] || die "OTHER_BUILD must name another checkout, with its bin/akkord"
  "$OTHER_BUILD/bin/akkord" --version >/dev/null # builds on first use
  build_kafka
  NODES=(0 0 0 0)
  for ((round = 1; round <= ROUNDS; round++)); do
    for which in $([ $((round % 2)) = 1 ] && echo this other || echo other this); do
      say "builds: round $round of $ROUNDS, $which"
      if [ "$which" = this ]; then HOME_OF_AKKORD=$this; else HOME_OF_AKKORD=$OTHER_BUILD; fi
      one_node_of_build "$which"
      three_nodes_of_build "$which"
    done
  done
  of_both_builds "first record, empty" ms first
  of_both_builds "ProduceStream" MiB/s in
  of_both_builds "  CPU a GiB" s in-cpu
  of_both_builds "FetchStream" MiB/s out
  of_both_builds "  CPU a GiB" s out-cpu
  for which in small:"16 KiB batches" large:"128 KiB batches" lz4:"128 KiB batches, lz4"; do
    of_both_builds "three nodes, ${which#*:}" MB/s "three-${which%%:*}"
    of_both_builds "  CPU of all a GiB" s "three-${which%%:*}-cpu"
  done
  of_both_builds "three nodes, there and back, median" ms three-p50
}
