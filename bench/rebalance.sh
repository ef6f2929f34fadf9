# shellcheck shell=bash
# Sourced by `run`: how long records wait while a group's members change, at Akkord and Apache Kafka in turn.

REBALANCE_PARTITIONS=64

rebalance_pauses() { # akkord|kafka, classic|consumer
  topic "$2" "$REBALANCE_PARTITIONS"
  tool Pauses "$AT" "$2" "$REBALANCE_PARTITIONS" "$2" |
    awk -v to="$WORK/$1-pause-$2" '{ print $1 >>(to "-leaves"); print $2 >>(to "-joins"); print $3 >>(to "-dies") }'
}

rebalance() {
  local round which event
  build_kafka
  for ((round = 1; round <= ROUNDS; round++)); do
    for which in $(brokers_in_turn "$round"); do
      say "rebalance: round $round of $ROUNDS, $which"
      start_broker "$which"
      rebalance_pauses "$which" classic & # both groups mostly wait, so they run side by side
      rebalance_pauses "$which" consumer
      wait "$!"
      end TERM "$NODE"
      rm -rf "$WORK/data" "$WORK/kafka-data"
    done
  done
  for event in leaves joins dies; do
    for which in classic consumer; do beside "longest delay when a member $event, $which protocol" ms "pause-$which-$event"; done
  done
}
