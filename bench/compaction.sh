# shellcheck shell=bash
# Sourced by `run`: a log is compacted by Akkord and by Apache Kafka in turn, from the same records.

COMPACTION_MIB=1024       # of values of 200 bytes
COMPACTION_KEYS=1000000

compaction() {
  local round which
  build_kafka
  for ((round = 1; round <= ROUNDS; round++)); do
    for which in $(brokers_in_turn "$round"); do
      say "compaction: round $round of $ROUNDS, $which"
      start_broker "$which"
      tool Compaction "$AT" compacted "$COMPACTION_MIB" "$COMPACTION_KEYS" lz4 >"$WORK/compaction"
      say "  $(cat "$WORK/compaction") (seconds, MB/s beside it before and meanwhile, records, keys, what they are)"
      awk '{ print $1 }' "$WORK/compaction" >>"$WORK/$which-compaction"
      awk '{ print $2 }' "$WORK/compaction" >>"$WORK/$which-compaction-before"
      awk '{ print $3 }' "$WORK/compaction" >>"$WORK/$which-compaction-meanwhile"
      awk '{ print $4, $5, $6 }' "$WORK/compaction" >>"$WORK/compaction-left"
      end TERM "$NODE"
      rm -rf "$WORK/data" "$WORK/kafka-data"
    done
  done
  [ "$(sort -u "$WORK/compaction-left" | wc -l)" = 1 ] || die "not the same records are left: $(sort -u "$WORK/compaction-left")"
  beside "a log of $COMPACTION_MIB MiB is compacted in" s compaction
  beside "  a producer beside it before" MB/s compaction-before
  beside "  a producer beside it meanwhile" MB/s compaction-meanwhile
}
