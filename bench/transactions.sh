# shellcheck shell=bash
# Sourced by `run`: transactions of Akkord and of Apache Kafka in turn behind the same producers.

TRANSACTION_RECORDS=100   # of 1 KiB, spread over the partitions
TRANSACTION_PARTITIONS=4
TRANSACTION_SECONDS=16    # the first quarter to warm up
MANY_PRODUCERS=8
PACED_RATE=20             # transactions a second of all producers, which both brokers sustain

transact() { # akkord|kafka, one|three
  commit_series "$1" "$2-1" 1 "$TRANSACTION_SECONDS"
  commit_series "$1" "$2-$MANY_PRODUCERS" "$MANY_PRODUCERS" "$TRANSACTION_SECONDS"
}

commit_series() { # akkord|kafka, suffix of the files, producers, seconds, transactions a second if limited
  local rate median p99
  tool Transactions "$AT" transactions "$TRANSACTION_PARTITIONS" "$3" "$TRANSACTION_RECORDS" "${@:4}" >"$WORK/transactions"
  read -r rate median p99 <"$WORK/transactions"
  echo "$rate" >>"$WORK/$1-transactions-$2"
  echo "$median" >>"$WORK/$1-transactions-$2-p50"
  echo "$p99" >>"$WORK/$1-transactions-$2-p99"
  say "  $3 producers: $rate commits/s, median $median ms, 99 % $p99 ms"
}

commit_results() { # label, suffix of the files
  beside "$1" /s "transactions-$2"
  beside "  a commit, median" ms "transactions-$2-p50"
  beside "  a commit, 99 %" ms "transactions-$2-p99"
}

transactions() {
  local round which node nodes producers
  build_kafka
  NODES=(0 0 0 0)
  for ((round = 1; round <= ROUNDS; round++)); do
    for which in $(brokers_in_turn "$round"); do
      say "transactions: round $round of $ROUNDS, $which"
      start_broker "$which"
      topic transactions "$TRANSACTION_PARTITIONS"
      transact "$which" one
      end TERM "$NODE"
      rm -rf "$WORK/data" "$WORK/kafka-data"
      start_three "$which"
      replicated transactions "$TRANSACTION_PARTITIONS"
      transact "$which" three
      commit_series "$which" paced "$MANY_PRODUCERS" $((2 * TRANSACTION_SECONDS)) "$PACED_RATE"
      for node in 1 2 3; do end 9 "${NODES[$node]}"; done
      rm -rf "$WORK/data"
    done
  done
  for nodes in one three; do
    for producers in 1 "$MANY_PRODUCERS"; do
      commit_results "transactions of $producers producers, $nodes nodes" "$nodes-$producers"
    done
  done
  commit_results "the same at $PACED_RATE a second" paced
}
