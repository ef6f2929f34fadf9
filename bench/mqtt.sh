# shellcheck shell=bash
# Sourced by `run`: MQTT clients at one node or three, and at Mosquitto if MOSQUITTO names its program.

MQTT_MESSAGES="${MQTT_MESSAGES:-300000}"   # messages or deliveries in each run
MQTT_CASES="${MQTT_CASES:-publish fan-out fan-in clean sessions}"   # see akkord/Mqtt.java
MQTT_CLIENTS="${MQTT_CLIENTS:-10000}"      # idle connections; needs as many open files
MQTT_DEVICES="${MQTT_DEVICES:-100000}"     # offline sessions, each with a retained message; 0 leaves that case out

mqtt_cpu() { # process ids in one word
  local pid
  for pid in $1; do cpu_seconds "$pid"; done | awk '{ sum += $1 } END { print sum }'
}

# A case runs twice. Only the first run of the first case meets a node that has served nothing yet.
mqtt_case() { # broker, its process ids in one word, case
  local before run
  for run in cold warm; do
    before="$(mqtt_cpu "$2")"
    client Mqtt "$MQTT_PORT" "$3" "$MQTT_MESSAGES" >>"$WORK/mqtt-$1-$3-$run-rate"
    awk -v before="$before" -v after="$(mqtt_cpu "$2")" -v n="$MQTT_MESSAGES" \
      'BEGIN { printf "%.1f\n", (after - before) * 1e6 / n }' >>"$WORK/mqtt-$1-$3-$run-cpu"
  done
}

live_heap_bytes() { "${JAVA%java}jcmd" "$1" GC.class_histogram | awk '/^Total/ { print $3 }'; }

# The clients connect twice; the second time they resume their sessions.
mqtt_idle() {
  local before seconds
  sleep 2 # the timers of the last case still hold its closed connections, which would raise the baseline
  before="$(live_heap_bytes "$NODE")"
  client Mqtt "$MQTT_PORT" connect "$MQTT_CLIENTS" </dev/null >/dev/null
  coproc IDLE { client Mqtt "$MQTT_PORT" connect "$MQTT_CLIENTS"; }
  read -r seconds <&"${IDLE[0]}"
  echo "$seconds" >>"$WORK/mqtt-reconnect"
  echo $((($(live_heap_bytes "$NODE") - before) / MQTT_CLIENTS)) >>"$WORK/mqtt-heap"
  eval "exec ${IDLE[1]}>&-"
  wait "$IDLE_PID"
}

# The second start ends when every shard is loaded, which the list of clients needs.
mqtt_fleet() {
  local options="${AKKORD_JVM_OPTS:-} -Dakkord.mqtt.port=$MQTT_PORT" attempts=0
  AKKORD_JVM_OPTS="$options" start_akkord "$WORK/data"
  client Mqtt "$MQTT_PORT" fleet "$MQTT_DEVICES" >/dev/null
  cpu_seconds "$NODE" >>"$WORK/mqtt-fleet-cpu"
  echo $(($(live_heap_bytes "$NODE") >> 20)) >>"$WORK/mqtt-fleet-heap"
  mkdir -p "$WORK/data/log/mqtt-cache" # a small fleet stays in memory
  du -sm "$WORK/data/log/mqtt-cache" | cut -f1 >>"$WORK/mqtt-fleet-cache"
  du -smc "$WORK"/data/log/__mqtt* | tail -1 | cut -f1 >>"$WORK/mqtt-fleet-log"
  end KILL "$NODE"
  AKKORD_JVM_OPTS="$options" start_akkord "$WORK/data"
  until "$HOME_OF_AKKORD/bin/akkord" mqtt clients --prefix device-0 --server "127.0.0.1:$GRPC_PORT" >/dev/null 2>&1; do
    ((++attempts < 300)) || die "the node has not loaded its shards"
  done
  cpu_seconds "$NODE" >>"$WORK/mqtt-fleet-start"
  end TERM "$NODE"
  rm -rf "$WORK/data"
}

mqtt() {
  local round broker name pid run
  for ((round = 1; round <= ROUNDS; round++)); do
    say "mqtt: round $round of $ROUNDS"
    MQTT_PORT="$(free_ports 1)"
    AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} -Dakkord.mqtt.port=$MQTT_PORT" start_akkord "$WORK/data"
    for name in $MQTT_CASES; do mqtt_case Akkord "$NODE" "$name"; done
    mqtt_idle
    end TERM "$NODE"
    rm -rf "$WORK/data"
    [ "$MQTT_DEVICES" = 0 ] || mqtt_fleet
    [ -n "${MOSQUITTO:-}" ] || continue
    printf 'listener %s 127.0.0.1\nallow_anonymous true\nconnection_messages false\nset_tcp_nodelay true\nmax_inflight_messages 100\nmax_queued_messages 0\n' "$MQTT_PORT" >"$WORK/mosquitto.conf"
    "$MOSQUITTO" -c "$WORK/mosquitto.conf" >"$WORK/mosquitto.log" 2>&1 &
    pid=$!
    STARTED+=("$pid")
    await_line "$pid" ' running' "$WORK/mosquitto.log"
    for name in $MQTT_CASES; do mqtt_case Mosquitto "$pid" "$name"; done
    end TERM "$pid"
  done
  for name in $MQTT_CASES; do
    for run in cold warm; do
      for broker in Akkord ${MOSQUITTO:+Mosquitto}; do
        result "MQTT $name, $run, $broker" messages/s "$WORK/mqtt-$broker-$name-$run-rate"
        result "MQTT $name, $run, $broker's CPU for a message" µs "$WORK/mqtt-$broker-$name-$run-cpu"
      done
      [ -z "${MOSQUITTO:-}" ] || ratio "MQTT $name, $run, CPU in times Mosquitto's" "$WORK"/mqtt-{Akkord,Mosquitto}-"$name-$run-cpu"
    done
  done
  result "MQTT, $MQTT_CLIENTS clients reconnect and subscribe" s "$WORK/mqtt-reconnect"
  result "MQTT, heap of an idle subscribed connection" bytes "$WORK/mqtt-heap"
  [ "$MQTT_DEVICES" != 0 ] || return 0
  result "MQTT, CPU for $MQTT_DEVICES devices that connect, subscribe, retain and leave" s "$WORK/mqtt-fleet-cpu"
  for name in heap cache log; do result "MQTT, $name with those devices" MiB "$WORK/mqtt-fleet-$name"; done
  result "MQTT, CPU for a start with those devices" s "$WORK/mqtt-fleet-start"
}

mqtt_cluster() {
  local round node ports name run
  for ((round = 1; round <= ROUNDS; round++)); do
    say "mqtt-cluster: round $round of $ROUNDS"
    three_ports
    read -ra ports <<<"0 $(free_ports 3)"
    for node in 1 2 3; do
      : >"$WORK/cluster-$node.log"
      AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} -Dakkord.mqtt.port=${ports[node]}" start_one_of akkord "$node"
    done
    for node in 1 2 3; do await_line "${NODES[node]}" '^akkord: node .* ready' "$WORK/cluster-$node.log"; done
    sleep "$IDLE_SECONDS" # the nodes finish their start
    MQTT_PORT="${ports[1]},${ports[2]},${ports[3]}"
    for name in $MQTT_CASES; do mqtt_case three "${NODES[*]:1:3}" "$name"; done
    client Mqtt "$MQTT_PORT" connect "$MQTT_CLIENTS" </dev/null >>"$WORK/mqtt-three-connect"
    client Mqtt "$MQTT_PORT" connect "$MQTT_CLIENTS" </dev/null >>"$WORK/mqtt-three-reconnect"
    # Beside busy nodes the client waits for a processor, and needs most of that time to open its connections.
    # Linux gives a process in a session of its own as large a share as all nodes together.
    setsid -w "$JAVA" -Xmx512m -cp "$AKKORD_CP" Mqtt "$MQTT_PORT" connect "$MQTT_CLIENTS" </dev/null >>"$WORK/mqtt-three-at-once"
    for node in 1 2 3; do end 9 "${NODES[node]}"; done
    rm -rf "$WORK/data"
  done
  for name in $MQTT_CASES; do
    for run in cold warm; do
      result "MQTT on three nodes, $name, $run" messages/s "$WORK/mqtt-three-$name-$run-rate"
      result "  CPU of all nodes for a message" µs "$WORK/mqtt-three-$name-$run-cpu"
    done
  done
  result "MQTT on three nodes, $MQTT_CLIENTS new clients connect" s "$WORK/mqtt-three-connect"
  result "MQTT on three nodes, $MQTT_CLIENTS clients reconnect" s "$WORK/mqtt-three-reconnect"
  result "  again, from a client with its own share of the CPU" s "$WORK/mqtt-three-at-once"
}
