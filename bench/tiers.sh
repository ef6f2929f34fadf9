# shellcheck shell=bash
# Sourced by `run`: what tiered storage costs a node, with a folder as its store.
# TIER_STORE names another store, as options of the JVM: "-Dakkord.store.bucket=... -Dakkord.store.endpoint=...".

TIER_PARTITIONS=100
TIER_SEGMENT_MIB=32
TIER_SEGMENTS_EACH=${TIER_SEGMENTS_EACH:-10000} # 0 leaves out the heap
TIER_SNAPSHOT_INTERVAL=${TIER_SNAPSHOT_INTERVAL:-0} # a snapshot copies the untiered topic during whichever case runs then
TIER_SENDING="batch.size=131072 linger.ms=5"

tier_command() { "$HOME_OF_AKKORD/bin/akkord" "$@" --server "127.0.0.1:$GRPC_PORT"; }

tier_topic() { # name, whether it is tiered
  tier_command topic create "$1" --partitions 4 --config "remote.storage.enable=$2" --config segment.bytes=$((TIER_SEGMENT_MIB << 20)) \
    --config local.retention.bytes=0 >/dev/null
}

send_and_upload() { # topic; prints MB a second of the send alone
  send "$1" "$KAFKA_RECORDS" "$TIER_SENDING"
  until [ "$(tier_command topic describe "$1" | grep -c ' 0 B  *ok$')" = 4 ]; do sleep 1; done
}

tiers() {
  local round reader store persistence
  build_kafka
  for ((round = 1; round <= ROUNDS; round++)); do
    say "tiers: round $round of $ROUNDS"
    rm -rf "$WORK/store" && mkdir "$WORK/store"
    store="${TIER_STORE:--Dakkord.store.folder=$WORK/store} -Dakkord.store.prefix=bench-$$-$round/ -Dakkord.store.snapshot-interval=$TIER_SNAPSHOT_INTERVAL"
    # The cache is smaller than the history, so that each read of it downloads.
    AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} $store -Dakkord.store.cache-size=256MiB -Dakkord.store.check-interval=1s" \
      start_broker akkord
    tier_topic warm true && send_and_upload warm >/dev/null
    tool ReadAll "$AT" warm "$KAFKA_RECORDS" >/dev/null
    tier_topic plain false && with_cpu "$WORK/tiers-plain" send plain "$KAFKA_RECORDS" "$TIER_SENDING"
    tier_topic tiered true && with_cpu "$WORK/tiers-tiered" send_and_upload tiered
    with_cpu "$WORK/tiers-local" tool ReadAll "$AT" plain "$KAFKA_RECORDS"
    with_cpu "$WORK/tiers-remote" tool ReadAll "$AT" tiered "$KAFKA_RECORDS"
    topic alone 1 && tool Ping "$AT" alone "$LATENCY_MESSAGES" | awk '{ print $2 }' >>"$WORK/tiers-p99"
    topic beside 1 && touch "$WORK/reading"
    (while [ -e "$WORK/reading" ]; do tool ReadAll "$AT" tiered "$KAFKA_RECORDS" >/dev/null; done) &
    reader=$!
    tool Ping "$AT" beside "$LATENCY_MESSAGES" | awk '{ print $2 }' >>"$WORK/tiers-p99-beside"
    rm "$WORK/reading" && wait "$reader"
    end TERM "$NODE"
    # shellcheck disable=SC2086 # options are words
    "$JAVA" -Xmx512m $store -cp "$AKKORD_CP" StoreSpeed >>"$WORK/tiers-store" 2>>"$WORK/tools.log"
  done
  result "send, not tiered" MB/s "$WORK/tiers-plain"
  result "  CPU a GiB" s "$WORK/tiers-plain-cpu"
  result "send, while uploads run" MB/s "$WORK/tiers-tiered"
  result "  CPU a GiB, with the uploads" s "$WORK/tiers-tiered-cpu"
  result "read, local" MiB/s "$WORK/tiers-local"
  result "  CPU a GiB" s "$WORK/tiers-local-cpu"
  result "read, from the store" MiB/s "$WORK/tiers-remote"
  result "  CPU a GiB" s "$WORK/tiers-remote-cpu"
  result "read, the store alone" MiB/s "$WORK/tiers-store"
  result "there and back, 99 %" ms "$WORK/tiers-p99"
  result "  while a consumer reads from the store" ms "$WORK/tiers-p99-beside"
  [ "$TIER_SEGMENTS_EACH" != 0 ] || return 0
  # A node needs akkord-persistence before the jars of Ratis, and a wildcard has no order.
  persistence=("$HOME_OF_AKKORD"/sharding/target/lib/akkord-persistence-*.jar)
  "$JAVA" -Xmx320m -Xmn32m -XX:+UseParallelGC -cp "${persistence[0]}:$AKKORD_CP" \
    RemoteSegments "$WORK/segments" "$TIER_PARTITIONS" "$TIER_SEGMENTS_EACH" 2>>"$WORK/tools.log" |
    awk -v to="$WORK/tiers-heap" '/^heap/ { print $2 >(to "-before"); print $3 >(to "-loaded"); print $4 >(to "-idle") }'
  result "live heap with $TIER_PARTITIONS partitions" MiB "$WORK/tiers-heap-before"
  result "  with $TIER_SEGMENTS_EACH remote segments each" MiB "$WORK/tiers-heap-loaded"
  result "  when their keepers are idle" MiB "$WORK/tiers-heap-idle"
}

# A restore of about 56 segments of 8 MiB, from a folder that takes 20 ms for a request and 2 s for a segment.
restore() {
  local round way seconds store="-Dakkord.store.folder=$WORK/store -Dakkord.store.prefix=bench-$$/"
  build_kafka
  rm -rf "$WORK/store" && mkdir "$WORK/store"
  AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} $store -Dakkord.store.check-interval=1s" start_broker akkord
  TIER_SEGMENT_MIB=8 tier_topic stored true
  KAFKA_RECORDS=440000 send_and_upload stored >/dev/null
  sleep 5 # a restore finds only the segments of the last manifest, which follows an upload within seconds
  end TERM "$NODE"
  for ((round = 1; round <= ROUNDS; round++)); do
    # shellcheck disable=SC2086 # options are words
    "$JAVA" -Xmx512m $store -cp "$AKKORD_CP" RestoreSpeed 20 2000 8 >"$WORK/restore"
    while read -r way seconds; do echo "$seconds" >>"$WORK/restore-$way"; done < <(grep -E '^[a-z]+ [0-9.]+$' "$WORK/restore")
  done
  for way in copies unverified verified; do result "restore, $way" s "$WORK/restore-$way"; done
  rm -rf "$WORK/data" "$WORK/store"
}
