# shellcheck shell=bash
# Sourced by `run`: one Akkord node copies one Apache Kafka, with a mirror and with MirrorMaker 2 in turn.

MIRROR_MIB="${MIRROR_MIB:-1024}"
MIRROR_LAG_SECONDS="${MIRROR_LAG_SECONDS:-20}"
MIRROR_PARTITIONS="${MIRROR_PARTITIONS:-1000}"

mirror_command() { "$HOME_OF_AKKORD/bin/akkord" mirror "$@" --server "127.0.0.1:$GRPC_PORT" >>"$WORK/mirror.log" 2>&1 || { tail -5 "$WORK/mirror.log" >&2; die "akkord mirror $1 failed"; }; }

mirror_copy() { # name, the topic here, pid of the copier if it is not the node
  tool Mirrored copy "$KAFKA_AT" "127.0.0.1:$KAFKA_PORT" "$1" "$2" "$MIRROR_MIB" "$NODE" "${3:-$NODE}" >"$WORK/copied"
  local rate cpu
  read -r rate cpu <"$WORK/copied"
  echo "$rate" >>"$WORK/$1-rate"
  echo "$cpu" >>"$WORK/$1-cpu"
}

start_mirror_maker() { # sets MAKER
  cat >"$WORK/mm2.properties" <<P
clusters=a,b
a.bootstrap.servers=$KAFKA_AT
b.bootstrap.servers=127.0.0.1:$KAFKA_PORT
a->b.enabled=true
a->b.topics=maker
b->a.emit.heartbeats.enabled=false
tasks.max=$PARTITIONS
replication.factor=1
checkpoints.topic.replication.factor=1
heartbeats.topic.replication.factor=1
offset-syncs.topic.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
config.storage.replication.factor=1
b.producer.batch.size=$BATCH_BYTES
plugin.discovery=service_load
P
  "$JAVA" -Xmx1G -cp "$BENCH/target/lib/*" org.apache.kafka.connect.mirror.MirrorMaker "$WORK/mm2.properties" >"$WORK/maker.log" 2>&1 &
  MAKER=$!
  disown "$MAKER"
  STARTED+=("$MAKER")
}

mirror() {
  local round kafka began
  build_kafka
  for ((round = 1; round <= ROUNDS; round++)); do
    say "mirror: round $round of $ROUNDS"
    start_kafka
    kafka=$NODE
    start_akkord "$WORK/data"
    tool Mirrored create "$KAFKA_AT" maker "$PARTITIONS" mirror "$PARTITIONS"
    start_mirror_maker
    mirror_copy maker a.maker "$MAKER"
    end 9 "$MAKER"
    mirror_command create bench --from "$KAFKA_AT" --topics 'mirror|many'
    mirror_copy mirror mirror
    tool Mirrored lag "$KAFKA_AT" "127.0.0.1:$KAFKA_PORT" mirror "$(tail -1 "$WORK/maker-rate")" "$MIRROR_LAG_SECONDS" >"$WORK/lag"
    awk -v to="$WORK/lag" '{ print $1 >>to "-median"; print $2 >>to "-p99"; print $3 >>to "-load" }' "$WORK/lag"
    tool Mirrored many "$KAFKA_AT" "127.0.0.1:$KAFKA_PORT" many "$MIRROR_PARTITIONS"
    began=$EPOCHREALTIME
    mirror_command promote bench
    awk -v began="$began" -v now="$EPOCHREALTIME" 'BEGIN { printf "%.1f\n", now - began }' >>"$WORK/promotion"
    end 9 "$NODE"
    end 9 "$kafka"
    rm -rf "$WORK/data" "$WORK/kafka-data"
  done
  result "copying: mirror" MiB/s "$WORK/mirror-rate"
  result "copying: MirrorMaker 2" MiB/s "$WORK/maker-rate"
  ratio "copying: ratio" "$WORK/mirror-rate" "$WORK/maker-rate"
  result "CPU a GiB: mirror" s "$WORK/mirror-cpu"
  result "CPU a GiB: MirrorMaker 2 and the node" s "$WORK/maker-cpu"
  ratio "CPU a GiB: ratio" "$WORK/mirror-cpu" "$WORK/maker-cpu"
  result "the mirror's lag: load" MiB/s "$WORK/lag-load"
  result "the mirror's lag: median" ms "$WORK/lag-median"
  result "the mirror's lag: 99th percentile" ms "$WORK/lag-p99"
  result "akkord mirror promote, $MIRROR_PARTITIONS partitions" s "$WORK/promotion"
}
