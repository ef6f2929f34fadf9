# shellcheck shell=bash
# Sourced by `run`: counts how often a node's threads wait for a lock, by a flight recording. The node has more event loops than a small
# machine would give it, because two loops seldom meet.

LOCK_LOOPS=8
LOCK_MESSAGES=600000

count_waits() { # label, class of the node that takes the lock, the load's command
  "${JAVA%java}jcmd" "$NODE" JFR.start name=locks "settings=$WORK/locks.jfc" >/dev/null
  "${@:3}" >/dev/null
  "${JAVA%java}jcmd" "$NODE" JFR.stop name=locks "filename=$WORK/locks.jfr" >/dev/null
  # A parked thread that waits for no lock is idle.
  "${JAVA%java}jfr" print --stack-depth 12 "$WORK/locks.jfr" | awk -v class="$2" '
    /^jdk\./ { isLock = 0; isCounted = 0 }
    /monitorClass =|parkedClass = .*Reentrant/ { isLock = 1; all++ }
    isLock && !isCounted && /^ +akkord\./ { isCounted = 1; if (index($0, "." class ".")) own++ }
    END { print own + 0, all + 0 }' >"$WORK/waits"
  row "$1, waits in $2" "$(cut -d' ' -f1 "$WORK/waits")" "for any lock: $(cut -d' ' -f2 "$WORK/waits")" >>"$WORK/table"
}

many_publishers() {
  perf_test locks --size 1024 --producers "$LOCK_LOOPS" --consumers 2 --confirm 200 --qos 200 \
    --pmessages $((LOCK_MESSAGES / LOCK_LOOPS)) --exit-when empty
}

locks() {
  local amqp_port mqtt_port event
  build_perf_test
  {
    echo '<configuration version="2.0">'
    for event in JavaMonitorEnter ThreadPark; do
      echo "<event name=\"jdk.$event\"><setting name=\"enabled\">true</setting><setting name=\"stackTrace\">true</setting>"
      echo '<setting name="threshold">0 ms</setting></event>'
    done
    echo '</configuration>'
  } >"$WORK/locks.jfc"
  read -r amqp_port mqtt_port <<<"$(free_ports 2)"
  AMQP_URIS="amqp://127.0.0.1:$amqp_port"
  AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} -Dakkord.doors.event-loops=$LOCK_LOOPS -Dakkord.amqp.port=$amqp_port -Dakkord.mqtt.port=$mqtt_port" \
    start_akkord "$WORK/data"
  many_publishers
  count_waits "AMQP, $LOCK_MESSAGES messages" TopologyCopy many_publishers
  client Mqtt "$mqtt_port" clean "$LOCK_MESSAGES" >/dev/null
  count_waits "MQTT, $LOCK_MESSAGES deliveries" FanOut client Mqtt "$mqtt_port" clean "$LOCK_MESSAGES"
  end 9 "$NODE"
  rm -rf "$WORK/data"
}
