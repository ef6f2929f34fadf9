# shellcheck shell=bash
# Sourced by `run`: what the wait for the disk costs. Akkord and Apache Kafka both run, and take the sends in turn.

FLUSH_RECORDS=${FLUSH_RECORDS:-300000}      # of each send
FLUSH_ON_ONE=${FLUSH_ON_ONE-1 64 1000}      # numbers of partitions
FLUSH_ON_THREE=${FLUSH_ON_THREE-3 300}
FLUSH_VARIANTS=${FLUSH_VARIANTS:-akkord akkord-page-cache kafka kafka-flushing}

flushing_cluster() { # akkord|kafka, one|three; sets AT and PIDS
  local node THREE_DATA="$WORK/$1-data"
  if [ "$2" = one ]; then
    start_broker "$1"
    PIDS=$NODE
    return
  fi
  three_ports
  if [ "$1" = kafka ]; then format_three_kafkas; fi
  for node in 1 2 3; do start_one_of "$1" "$node"; done
  for node in 1 2 3; do await_port "${HOSTS[$node]}:${KAFKA_PORTS[$node]}" "${NODES[$node]}"; done
  replicated ready 1
  PIDS="${NODES[1]}+${NODES[2]}+${NODES[3]}"
}

flushing_on() { # one|three, numbers of partitions
  local which variant variants=() partitions rate cpu pid all=""
  for which in "${COMPARED[@]}"; do
    flushing_cluster "$which" "$1"
    all+="+$PIDS"
    for variant in $FLUSH_VARIANTS; do
      case $variant in
        "$which") variants+=("$variant=$AT=$PIDS") ;;
        "$which-page-cache") variants+=("$variant=$AT=$PIDS=akkord.durability=page-cache") ;;
        "$which-flushing") variants+=("$variant=$AT=$PIDS=flush.messages=1") ;;
      esac
    done
  done
  tool Flushing "$WORK" "$FLUSH_RECORDS" "$ROUNDS" "${2// /,}" "${variants[@]}" >"$WORK/produced"
  for pid in ${all//+/ }; do end 9 "$pid"; done
  rm -rf "$WORK"/*data
  while read -r variant partitions rate cpu; do
    echo "$rate" >>"$WORK/$1-$partitions-$variant"
    echo "$cpu" >>"$WORK/$1-$partitions-$variant-cpu"
  done <"$WORK/produced"
  for partitions in $2; do
    for variant in "${variants[@]%%=*}"; do
      result "on $1, $partitions partitions: $variant" MB/s "$WORK/$1-$partitions-$variant"
      result "  CPU a GiB" s "$WORK/$1-$partitions-$variant-cpu"
    done
  done
}

flushing() {
  build_kafka
  NODES=(0 0 0 0)
  if [ -n "$FLUSH_ON_ONE" ]; then flushing_on one "$FLUSH_ON_ONE"; fi
  if [ -n "$FLUSH_ON_THREE" ]; then flushing_on three "$FLUSH_ON_THREE"; fi
}
