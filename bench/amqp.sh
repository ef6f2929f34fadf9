# shellcheck shell=bash
# Sourced by `run`: PerfTest's confirmed and acknowledged messages through one durable queue, and requests with a new reply queue.
# With RABBITMQ=FOLDER, the `bin` of an installation that has rabbitmq-server and epmd, the same through a quorum queue of RabbitMQ.

AMQP_MESSAGES="${AMQP_MESSAGES:-400000}"   # of 1,000 bytes, after as many to warm up
AMQP_REQUESTS="${AMQP_REQUESTS:-500}"
AMQP_NODES="${AMQP_NODES:-1 3}"            # the sizes of the clusters

amqp_client() { "$JAVA" -Xmx512m -XX:+UseSerialGC -cp "$BENCH/target/amqp-lib/*" "$@"; }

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

perf_test() { # messages; prints the consumers' messages a second
  amqp_client com.rabbitmq.perf.PerfTest --uris "$AMQP_URIS" --quorum-queue --queue load --size 1000 --flag persistent \
    --producers 2 --consumers 2 --confirm 1000 --qos 1000 --pmessages $(($1 / 2)) --exit-when empty >"$WORK/perf-test.log" 2>&1 ||
    { tail -20 "$WORK/perf-test.log" >&2; die "PerfTest has failed"; }
  sed -n 's/.*receiving rate avg: \([0-9]*\) .*/\1/p' "$WORK/perf-test.log"
}

amqp_case() { # akkord|rabbitmq, nodes
  local before node pid
  BROKERS=()
  AMQP_URIS=""
  read -ra AMQP_PORTS <<<"0 $(free_ports "$2")"
  for ((node = 1; node <= $2; node++)); do AMQP_URIS+="${AMQP_URIS:+,}amqp://127.0.0.1:${AMQP_PORTS[node]}"; done
  "start_amqp_$1" "$2"
  perf_test "$AMQP_MESSAGES" >/dev/null
  before="$(brokers_cpu_seconds)"
  perf_test "$AMQP_MESSAGES" >>"$WORK/amqp-$1-$2-rate"
  awk -v before="$before" -v after="$(brokers_cpu_seconds)" -v n="$AMQP_MESSAGES" \
    'BEGIN { printf "%.1f\n", (after - before) * 1e6 / n }' >>"$WORK/amqp-$1-$2-cpu"
  amqp_client "$BENCH/amqp/ReplyQueue.java" "${AMQP_URIS%%,*}" "${AMQP_URIS##*,}" "$AMQP_REQUESTS" |
    tail -1 >>"$WORK/amqp-$1-$2-request"
  for pid in "${BROKERS[@]}"; do end 9 "$pid"; done
  if [ "$1" = rabbitmq ]; then end 9 "$PORT_MAPPER"; fi
  rm -rf "$WORK/data"
}

amqp() {
  local round nodes broker brokers="${AMQP_BROKERS:-akkord${RABBITMQ:+ rabbitmq}}"
  compgen -G "$BENCH/target/amqp-lib/perf-test-*.jar" >/dev/null || "$MVN" -q -B -ntp -f "$BENCH/amqp/pom.xml" package
  for nodes in $AMQP_NODES; do
    for ((round = 1; round <= ROUNDS; round++)); do
      for broker in $brokers; do
        say "amqp: round $round of $ROUNDS, $broker, $nodes node(s)"
        amqp_case "$broker" "$nodes"
      done
    done
    for broker in $brokers; do
      result "AMQP, $nodes x $broker, confirmed and acknowledged" messages/s "$WORK/amqp-$broker-$nodes-rate"
      result "AMQP, $nodes x $broker, all nodes' CPU a message" µs "$WORK/amqp-$broker-$nodes-cpu"
      result "AMQP, $nodes x $broker, request with a new queue" ms "$WORK/amqp-$broker-$nodes-request"
    done
  done
}
