# shellcheck shell=bash
# Sourced by `run`: the gRPC calls for records and for batches, and the JVM client, beside the Kafka port of the same node.

GRPC_MIB="${GRPC_MIB:-1024}"
GRPC_WAYS="records batches client kafka"

grpc() {
  local round way rate_in cpu_in rate_out cpu_out side
  for ((round = 1; round <= ROUNDS; round++)); do
    say "grpc: round $round of $ROUNDS"
    start_akkord "$WORK/data"
    # Each way runs three times in one client process; the first two warm up the node and the client.
    # shellcheck disable=SC2086
    client DoorLoad "127.0.0.1:$GRPC_PORT" "127.0.0.1:$KAFKA_PORT" "$NODE" "$GRPC_MIB" "$RECORD_BYTES" $GRPC_WAYS $GRPC_WAYS $GRPC_WAYS \
      >"$WORK/ways" 2>>"$WORK/tools.log" || { tail -5 "$WORK/tools.log" >&2; die "DoorLoad failed"; }
    for way in $GRPC_WAYS; do
      read -r _ rate_in cpu_in rate_out cpu_out < <(grep "^$way " "$WORK/ways" | tail -1)
      echo "$rate_in" >>"$WORK/$way-in"
      echo "$cpu_in" >>"$WORK/$way-in-cpu"
      echo "$rate_out" >>"$WORK/$way-out"
      echo "$cpu_out" >>"$WORK/$way-out-cpu"
    done
    end 9 "$NODE"
    rm -rf "$WORK/data"
  done
  for side in in out; do
    grpc_results "$side, Kafka port" "kafka-$side"
    grpc_results "$side, gRPC batches" "batches-$side" "kafka-$side"
    grpc_results "$side, JVM client" "client-$side" "kafka-$side"
    grpc_results "$side, gRPC records" "records-$side" "kafka-$side"
  done
}

grpc_results() { # label, file, the Kafka port's file
  result "$1" MiB/s "$WORK/$2"
  [ $# -lt 3 ] || ratio "  in times the Kafka port's" "$WORK/$2" "$WORK/$3"
  result "  node's CPU a GiB" s "$WORK/$2-cpu"
}
