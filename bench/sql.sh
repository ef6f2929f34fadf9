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
    # Results have the times of their windows unless their topic stamps them.
    "$HOME_OF_AKKORD/bin/akkord" topic create shop_figures --server "127.0.0.1:$GRPC_PORT" --config message.timestamp.type=LogAppendTime >/dev/null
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
    records="$(sql_run 'SELECT count(type) FROM shop_events')" # finds the columns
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

SQL_ROWS="${SQL_ROWS:-3000000}"

sql_post() { curl -sS --fail-with-body "http://127.0.0.1:$GRPC_PORT/sql" -H 'Content-Type: application/sql' --data-binary "$1"; }

sql_repeat() { for _ in $(seq "$1"); do sql_post "$2"; done; }

sql_await() { # live query, rows that it has written
  for _ in $(seq 600); do
    if sql_post "DESCRIBE LIVE QUERY $1" | grep -q "\"running\".*\"$1\",0,$2,"; then return; fi
    sleep 1
  done
  die "the live query $1 has not caught up"
}

sql_cost() { # label, unit, divisor, command
  local before
  before="$(sql_cpu_seconds)"
  "${@:4}" >/dev/null
  awk -v a="$before" -v b="$(sql_cpu_seconds)" -v n="$3" 'BEGIN { printf "%.3f\n", (b - a) / n }' >"$WORK/sql-cost"
  say "$1: $(cat "$WORK/sql-cost") $2"
  result "SQL, $1" "$2" "$WORK/sql-cost"
}

sql_people() { # topic, records
  seq "$2" | awk '{ printf "%d\t{\"id\":%d,\"name\":\"person %d\",\"city\":\"c%d\"}\n", $1, $1, $1, $1 % 100 }' |
    "$HOME_OF_AKKORD/bin/akkord" produce "$1" --server "127.0.0.1:$GRPC_PORT" --key-separator $'\t' >/dev/null
}

sql_live() { sql_post "CREATE LIVE QUERY $1 AS $3" && sql_await "$1" "$2"; }

sql_large() {
  start_akkord "$WORK/data"
  sql_people people "$SQL_ROWS"
  sql_people visits 1
  sql_post 'SELECT id FROM visits' >/dev/null
  sql_cost "count(*) of $SQL_ROWS records" "CPU s" 1 sql_post 'SELECT count(*) FROM people'
  sleep 45 # the index is built in the background, at 4 MiB a second
  sql_cost "three of their keys by IN" "CPU s" 5 sql_repeat 5 "SELECT name FROM people WHERE _key IN ('7', '70000', '2000000')"
  sql_cost "a live join with them, until its first row" "CPU s" 1 \
    sql_live joined 1 'SELECT p.name FROM visits v JOIN latest.people p ON p._key = v._key'
  end TERM "$NODE"
  rm -rf "$WORK/data"
}

sql_idle() {
  local n
  start_akkord "$WORK/data"
  sql_people people 100000
  sql_people visits 1
  sql_live totals 100000 'SELECT name, count(*) FROM people GROUP BY 1' >/dev/null
  sql_repeat 100 "SELECT count FROM totals WHERE name = 'person 7'" >/dev/null
  sql_cost "a key of a table with 100,000 rows" "CPU s" 30 sql_repeat 30 "SELECT count FROM totals WHERE name = 'person 7'"
  sql_live sessions 0 "SELECT id, count(*) FROM session(people, _timestamp, interval '1 hour', id) GROUP BY id, window_end" >/dev/null
  for n in $(seq 98); do sql_post "CREATE LIVE QUERY q$n AS SELECT id + $n AS n FROM visits" >/dev/null; done
  sql_await q98 1
  sleep 10
  sql_cost "100 idle live queries, one with 100,000 open sessions" cores 20 sleep 20
  [ "$(sql_post 'SHOW LIVE QUERIES' | grep -o '"running"' | wc -l)" = 100 ] || die "not all live queries run"
  end TERM "$NODE"
  rm -rf "$WORK/data"
}
