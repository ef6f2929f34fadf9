# shellcheck shell=bash
# Sourced by `run`: PerfTest's confirmed and acknowledged messages through one durable queue, and requests with a new reply queue.
# With RABBITMQ=FOLDER, the `bin` of an installation that has rabbitmq-server and epmd, the same through a quorum queue of RabbitMQ.

AMQP_MESSAGES="${AMQP_MESSAGES:-400000}"   # of 1,000 bytes, after as many to warm up
AMQP_REQUESTS="${AMQP_REQUESTS:-500}"
AMQP_NODES="${AMQP_NODES:-1 3}"            # the sizes of the clusters for load and request
AMQP_SECONDS="${AMQP_SECONDS:-15}"         # of each run of warm-up and latency
AMQP_RUNS="${AMQP_RUNS:-4}"                # of warm-up
# Load and request share one start of the brokers. Warm-up and latency share another, of one node.
AMQP_PARTS="${AMQP_PARTS:-load request warm-up latency}"
# RabbitMQ waits for the disk before a confirm, as akkord does. akkord_page_cache does not.
AMQP_BROKERS="${AMQP_BROKERS:-akkord akkord_page_cache${RABBITMQ:+ rabbitmq}}"

build_perf_test() { compgen -G "$BENCH/target/amqp-lib/perf-test-*.jar" >/dev/null || "$MVN" -q -B -ntp -f "$BENCH/amqp/pom.xml" package; }

amqp_client() { "$JAVA" -Xmx512m -XX:+UseSerialGC ${CLIENT_OPTION:+"$CLIENT_OPTION"} -cp "$BENCH/target/amqp-lib/*" "$@"; }

start_amqp_akkord() { # nodes; sets BROKERS
  local node ports join="" copies=$1
  read -ra ports <<<"0 $(free_ports "$1")"
  for ((node = 1; node <= $1; node++)); do join+="${join:+,}127.0.0.1:${ports[node]}"; done
  for ((node = 1; node <= $1; node++)); do
    : >"$WORK/amqp-$node.log"
    AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} -Dbroker.default.replication.factor=$copies -Dbroker.min.insync.replicas=$((copies / 2 + 1))" \
      "$HOME_OF_AKKORD/bin/akkord" start --node-id "$node" --data "$WORK/data/$node" --host 127.0.0.1 --join "$join" \
      --cluster-port "${ports[node]}" --grpc-port "$(free_ports 1)" --kafka-port "$(free_ports 1)" --amqp-port "${AMQP_PORTS[node]}" \
      >"$WORK/amqp-$node.log" 2>&1 &
    BROKERS+=("$!")
    STARTED+=("$!")
    disown "$!"
  done
  for ((node = 1; node <= $1; node++)); do await_line "${BROKERS[node - 1]}" '^akkord: node .* ready' "$WORK/amqp-$node.log"; done
}

start_amqp_akkord_page_cache() { AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} -Dakkord.durability=page-cache" start_amqp_akkord "$1"; }

# RabbitMQ and Erlang's port mapper listen on all addresses unless each listener is set. The nodes start one by one, and join the first.
start_amqp_rabbitmq() { # nodes; sets BROKERS and PORT_MAPPER
  local node folder mapper_port
  mapper_port="$(free_ports 1)"
  "$RABBITMQ/epmd" -address 127.0.0.1 -port "$mapper_port" &
  PORT_MAPPER=$!
  STARTED+=("$!")
  disown "$!"
  for ((node = 1; node <= $1; node++)); do
    folder="$WORK/data/$node"
    mkdir -p "$folder"
    echo '[].' >"$folder/plugins"
    cat >"$folder/rabbitmq.conf" <<P
listeners.tcp.1 = 127.0.0.1:${AMQP_PORTS[node]}
distribution.listener.interface = 127.0.0.1
cluster_formation.peer_discovery_backend = classic_config
cluster_formation.classic_config.nodes.1 = rabbit1@localhost
log.console = true
log.file = false
P
    : >"$WORK/amqp-$node.log"
    PATH="$RABBITMQ:$PATH" HOME="$WORK/data" ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT="$mapper_port" \
      RABBITMQ_NODENAME="rabbit$node@localhost" RABBITMQ_DIST_PORT="$(free_ports 1)" RABBITMQ_CONFIG_FILE="$folder/rabbitmq.conf" \
      RABBITMQ_MNESIA_BASE="$folder" RABBITMQ_LOG_BASE="$folder" RABBITMQ_ENABLED_PLUGINS_FILE="$folder/plugins" \
      RABBITMQ_PID_FILE="$folder/pid" RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='-start_epmd false' \
      "$RABBITMQ/rabbitmq-server" >"$WORK/amqp-$node.log" 2>&1 &
    STARTED+=("$!")
    disown "$!"
    await_line "${STARTED[-1]}" 'Server startup complete' "$WORK/amqp-$node.log"
    BROKERS+=("$(cat "$folder/pid")")
    STARTED+=("${BROKERS[-1]}")
  done
}

brokers_cpu_seconds() {
  local pid
  for pid in "${BROKERS[@]}"; do cpu_seconds "$pid"; done | awk '{ sum += $1 } END { print sum }'
}

perf_test() { # queue, more options
  amqp_client com.rabbitmq.perf.PerfTest --uris "$AMQP_URIS" --quorum-queue --flag persistent --queue "$@" >"$WORK/perf-test.log" 2>&1 ||
    { tail -20 "$WORK/perf-test.log" >&2; die "PerfTest has failed"; }
}

perf_test_rate() { # sending|receiving; prints the messages a second of the last run
  sed -n "s/.*$1 rate avg: \([0-9]*\).*/\1/p" "$WORK/perf-test.log"
}

cpu_micros_each() { # the brokers' CPU seconds before, messages
  awk -v before="$1" -v after="$(brokers_cpu_seconds)" -v n="$2" 'BEGIN { printf "%.1f\n", (after - before) * 1e6 / n }'
}

# Each part appends its figures to files whose names begin with its argument.

amqp_load() {
  local before options=(--size 1000 --producers 2 --consumers 2 --confirm 1000 --qos 1000 --pmessages $((AMQP_MESSAGES / 2)) --exit-when empty)
  perf_test load "${options[@]}"
  before="$(brokers_cpu_seconds)"
  perf_test load "${options[@]}"
  cpu_micros_each "$before" "$AMQP_MESSAGES" >>"$1-cpu"
  perf_test_rate receiving >>"$1-rate"
}

amqp_request() {
  amqp_client "$BENCH/amqp/ReplyQueue.java" "${AMQP_URIS%%,*}" "${AMQP_URIS##*,}" "$AMQP_REQUESTS" | tail -1 >>"$1-request"
}

# A message that was sent but not received by the end of a run counts half. Each run has a new queue, so it finds no backlog.
amqp_warm_up() {
  local run before
  for ((run = 1; run <= AMQP_RUNS; run++)); do
    before="$(brokers_cpu_seconds)"
    perf_test "run-$run" --size 1024 --confirm 200 --qos 200 --time "$AMQP_SECONDS"
    cpu_micros_each "$before" $((($(perf_test_rate sending) + $(perf_test_rate receiving)) * AMQP_SECONDS / 2)) >>"$1-cpu-$run"
    perf_test_rate receiving >>"$1-rate-$run"
  done
}

# PerfTest's optimizing compiler takes a core in slices of milliseconds, which shows in the 99th percentile. The second run is without it.
amqp_latency() {
  one_in_flight latency "$1"
  CLIENT_OPTION=-XX:TieredStopAtLevel=1 one_in_flight quiet "$1-quiet"
}

one_in_flight() { # queue, beginning of the files' names
  perf_test "$1" --size 1024 --confirm 1 --qos 200 --time "$AMQP_SECONDS"
  sed -n 's|.*consumer latency min/median/75th/95th/99th \([0-9/]*\).*|\1|p' "$WORK/perf-test.log" |
    awk -F/ -v to="$2" '{ printf "%.2f\n", $2 / 1000 >>(to "-median"); printf "%.2f\n", $5 / 1000 >>(to "-99") }'
}

amqp_case() { # broker, nodes, parts
  local node pid part
  BROKERS=()
  AMQP_URIS=""
  read -ra AMQP_PORTS <<<"0 $(free_ports "$2")"
  for ((node = 1; node <= $2; node++)); do AMQP_URIS+="${AMQP_URIS:+,}amqp://127.0.0.1:${AMQP_PORTS[node]}"; done
  "start_amqp_$1" "$2"
  for part in $3; do "amqp_${part/-/_}" "$WORK/amqp-$1-$2"; done
  for pid in "${BROKERS[@]}"; do end 9 "$pid"; done
  if [ "$1" = rabbitmq ]; then end 9 "$PORT_MAPPER"; fi
  rm -rf "$WORK/data"
}

amqp_results() { # broker, nodes, part
  local run label="AMQP, $2 x $1" files="$WORK/amqp-$1-$2"
  case $3 in
    load)
      result "$label, confirmed and acknowledged" messages/s "$files-rate"
      result "$label, all nodes' CPU a message" µs "$files-cpu"
      ;;
    request) result "$label, request with a new queue" ms "$files-request" ;;
    warm-up)
      for ((run = 1; run <= AMQP_RUNS; run++)); do
        result "$label, run $run, received" messages/s "$files-rate-$run"
        result "$label, run $run, CPU a message" µs "$files-cpu-$run"
      done
      ;;
    latency)
      result "$label, one in flight, median" ms "$files-median"
      result "$label, one in flight, 99 %" ms "$files-99"
      result "$label, the same, client without C2" ms "$files-quiet-99"
      ;;
  esac
}

amqp_rounds() { # nodes, parts; runs those of AMQP_PARTS
  local round broker part parts=""
  for part in $2; do [[ " $AMQP_PARTS " != *" $part "* ]] || parts+=" $part"; done
  [ -n "$parts" ] || return 0
  for ((round = 1; round <= ROUNDS; round++)); do
    for broker in $AMQP_BROKERS; do
      say "amqp: round $round of $ROUNDS, $broker, $1 node(s):$parts"
      amqp_case "$broker" "$1" "$parts"
    done
  done
  for broker in $AMQP_BROKERS; do
    for part in $parts; do amqp_results "$broker" "$1" "$part"; done
  done
}

amqp() {
  local nodes part
  for part in $AMQP_PARTS; do
    [[ $part =~ ^(load|request|warm-up|latency)$ ]] || die "AMQP_PARTS: '$part' is none of load, request, warm-up, latency"
  done
  build_perf_test
  for nodes in $AMQP_NODES; do amqp_rounds "$nodes" "load request"; done
  amqp_rounds 1 "warm-up latency"
}
