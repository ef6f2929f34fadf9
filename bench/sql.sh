# shellcheck shell=bash
# Sourced by `run`: the CPU time of a node and its SQL engine processes, for `akkord example` and for a query of its events.

SQL_SECONDS="${SQL_SECONDS:-40}"   # of the example that are measured, after half as many to warm up
SQL_RATE="${SQL_RATE:-50000}"

sql_cpu_seconds() {
  local pid
  # With the processes that have ended, whose time the node's entry holds.
  for pid in "$NODE" $(cat /proc/"$NODE"/task/*/children 2>/dev/null); do cat "/proc/$pid/stat"; done |
    awk -v hz="$(getconf CLK_TCK)" '{ sub(/.*\) /, ""); sum += $12 + $13 + $14 + $15 } END { print sum / hz }'
}

sql_run() { "$HOME_OF_AKKORD/bin/akkord" sql --server "127.0.0.1:$GRPC_PORT" --output csv "$1" | tail -n 1; }

sql() {
  local round before records example first
  local query="SELECT country, count(*), sum(price * quantity) FROM shop_events WHERE type = 'purchase' GROUP BY 1"
  for ((round = 1; round <= ROUNDS; round++)); do
    say "sql: round $round of $ROUNDS"
    start_akkord "$WORK/data"
    before="$EPOCHREALTIME"
    sql_run 'SELECT 1' >/dev/null
    awk -v a="$before" -v b="$EPOCHREALTIME" 'BEGIN { printf "%.2f\n", b - a }' >>"$WORK/sql-first"
    client Load create "127.0.0.1:$GRPC_PORT" shop_events 4
    client ShopHistory "127.0.0.1:$GRPC_PORT" $((2 * SQL_RATE))
    "$HOME_OF_AKKORD/bin/akkord" example --server "127.0.0.1:$GRPC_PORT" --rate "$SQL_RATE" >"$WORK/example.log" &
    example=$!
    STARTED+=("$example")
    await_line "$example" active_users.: "$WORK/example.log"
    sleep $((SQL_SECONDS / 2))
    first="$(sql_run 'SELECT count(*) FROM shop_figures')"
    before="$(sql_cpu_seconds)"
    sleep "$SQL_SECONDS"
    awk -v a="$before" -v b="$(sql_cpu_seconds)" -v s="$SQL_SECONDS" 'BEGIN { printf "%.2f\n", (b - a) / s }' >>"$WORK/sql-live"
    end TERM "$example"
    sql_run "SELECT max(delay)::int FROM (SELECT 1000 * extract(epoch FROM _timestamp - window_end::timestamptz) AS delay
      FROM shop_figures ORDER BY _offset OFFSET $first)" >>"$WORK/sql-delay"
    records="$(sql_run 'SELECT count(*) FROM shop_events')" # finds the columns
    before="$(sql_cpu_seconds)"
    sql_run "$query" >/dev/null
    awk -v a="$before" -v b="$(sql_cpu_seconds)" -v n="$records" 'BEGIN { printf "%.0f\n", n / (b - a) }' >>"$WORK/sql-rest"
    end TERM "$NODE"
    rm -rf "$WORK/data"
  done
  result "SQL, a node's first statement, with the command" s "$WORK/sql-first"
  result "SQL, the example with its writes" cores "$WORK/sql-live"
  result "SQL, the example's latest result after its window" ms "$WORK/sql-delay"
  result "SQL at rest, filter and GROUP BY" "records a CPU-second" "$WORK/sql-rest"
}
