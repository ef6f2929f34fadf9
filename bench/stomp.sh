# shellcheck shell=bash
# Sourced by `run`: messages of 1 KiB go through one node's STOMP port, and through RabbitMQ's if RABBITMQ names its rabbitmq-server.

STOMP_MESSAGES="${STOMP_MESSAGES:-200000}"   # deliveries in each case, after as many to warm up
STOMP_BACKLOG="${STOMP_BACKLOG:-10000000}"   # short messages that wait in one queue; 0 leaves that case out

stomp_case() { # name, pid, destination, subscribers
  local messages=$((STOMP_MESSAGES / $4)) before
  client Stomp "$STOMP_PORT" "$3" "$messages" "$4" >/dev/null
  before="$(cpu_seconds "$2")"
  client Stomp "$STOMP_PORT" "$3" "$messages" "$4" >>"$WORK/stomp-$1-rate"
  awk -v before="$before" -v after="$(cpu_seconds "$2")" -v n="$STOMP_MESSAGES" \
    'BEGIN { printf "%.1f\n", (after - before) * 1e6 / n }' >>"$WORK/stomp-$1-cpu"
}

start_stomp() { # more options for the JVM
  AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} -Dakkord.stomp.port=$STOMP_PORT $*" start_akkord "$WORK/data"
}

# The node's CPU time is that of the Erlang machine, which the start script runs as its child.
stomp_rabbitmq() {
  local home="$WORK/rabbitmq" mapper_port nodes_port mapper script machine
  read -r mapper_port nodes_port <<<"$(free_ports 2)"
  mkdir "$home"
  printf 'listeners.tcp = none\nstomp.listeners.tcp.1 = 127.0.0.1:%s\ndistribution.listener.interface = 127.0.0.1\n' "$STOMP_PORT" >"$home/rabbitmq.conf"
  echo '[rabbitmq_stomp].' >"$home/plugins"
  local erlang=(env "PATH=$(dirname "$RABBITMQ"):$PATH" "HOME=$home" ERL_EPMD_ADDRESS=127.0.0.1 "ERL_EPMD_PORT=$mapper_port"
    'ERL_FLAGS=-kernel inet_dist_use_interface {127,0,0,1}')
  "${erlang[@]}" epmd &
  mapper=$!
  STARTED+=("$mapper")
  "${erlang[@]}" RABBITMQ_NODENAME=bench@localhost "RABBITMQ_DIST_PORT=$nodes_port" "RABBITMQ_CONFIG_FILE=$home/rabbitmq.conf" \
    "RABBITMQ_ENABLED_PLUGINS_FILE=$home/plugins" "RABBITMQ_MNESIA_BASE=$home/data" "RABBITMQ_LOG_BASE=$home/log" \
    "RABBITMQ_PID_FILE=$home/pid" "$RABBITMQ" >"$home/out" 2>&1 &
  script=$!
  STARTED+=("$script")
  await_line "$script" 'completed with' "$home/out"
  machine="$(cat "$home/pid")"
  STARTED+=("$machine")
  stomp_case rabbitmq "$machine" /queue/load 1
  end TERM "$machine"
  end TERM "$mapper"
  rm -rf "$home"
}

stomp() {
  ((STOMP_BACKLOG == 0 || STOMP_BACKLOG >= STOMP_MESSAGES)) || die "STOMP_BACKLOG must be 0, or at least $STOMP_MESSAGES"
  local round name
  for ((round = 1; round <= ROUNDS; round++)); do
    say "stomp: round $round of $ROUNDS"
    STOMP_PORT="$(free_ports 1)"
    start_stomp
    stomp_case queue "$NODE" /queue/load 1
    stomp_case topic "$NODE" /topic/load 1
    stomp_case fan-out "$NODE" /topic/load 20
    end TERM "$NODE"
    rm -rf "$WORK/data"
    start_stomp -Dakkord.durability=page-cache
    stomp_case queue-in-page-cache "$NODE" /queue/load 1
    end TERM "$NODE"
    rm -rf "$WORK/data"
    [ -z "${RABBITMQ:-}" ] || stomp_rabbitmq
  done
  for name in queue queue-in-page-cache ${RABBITMQ:+rabbitmq} topic fan-out; do
    result "STOMP $name, sent" messages/s "$WORK/stomp-$name-rate"
    result "STOMP $name, the node's CPU for a delivery" µs "$WORK/stomp-$name-cpu"
  done
  [ "$STOMP_BACKLOG" = 0 ] || stomp_backlog
}

queue_command() { "$HOME_OF_AKKORD/bin/akkord" "$@" --server "127.0.0.1:$GRPC_PORT"; }

# One round: the queue is filled, its node is killed, and a consumer takes the first messages.
stomp_backlog() {
  local empty ready
  STOMP_PORT="$(free_ports 1)"
  start_stomp
  queue_command queue create backlog >/dev/null
  queue_command queue describe backlog >/dev/null
  empty="$(live_heap_bytes "$NODE")"
  seq "$STOMP_BACKLOG" | queue_command produce backlog >/dev/null
  queue_command queue describe backlog >/dev/null
  row "backlog: live heap of the node, empty and full" "$((empty >> 20)), $(($(live_heap_bytes "$NODE") >> 20)) MiB" "" >>"$WORK/table"
  end 9 "$NODE"
  start_stomp
  ready="$(queue_command queue list | awk '$1 == "backlog" { print $3 }')"
  row "backlog: ready after a kill" "$ready" "of $STOMP_BACKLOG" >>"$WORK/table"
  row "backlog: taken and acknowledged" "$(client Stomp "$STOMP_PORT" /queue/backlog "$STOMP_MESSAGES" 1 drain) messages/s" "" >>"$WORK/table"
  end TERM "$NODE"
  rm -rf "$WORK/data"
}
