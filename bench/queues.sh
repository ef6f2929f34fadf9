# shellcheck shell=bash
# Sourced by `run`: one node with a heap of 1 GiB holds many durable queues, each bound to an exchange and holding a message.

QUEUES="${QUEUES:-10000}"

queue_definitions() {
  awk -v n="$QUEUES" 'BEGIN {
    printf "{\"queues\":["
    for (i = 0; i < n; i++) printf "%s{\"name\":\"q%d\",\"durable\":true}", i ? "," : "", i
    printf "],\"bindings\":["
    for (i = 0; i < n; i++) printf "%s{\"source\":\"amq.fanout\",\"destination\":\"q%d\"}", i ? "," : "", i
    print "]}"
  }'
}

# Sends one message to all queues over STOMP, and waits for its receipt.
send_to_all_queues() {
  local socket frame
  exec {socket}<>"/dev/tcp/127.0.0.1/$STOMP_PORT"
  printf 'CONNECT\naccept-version:1.2\nhost:/\n\n\0SEND\ndestination:/exchange/amq.fanout\nreceipt:1\n\nhello\0' >&"$socket"
  read -r -d '' -u "$socket" frame
  read -r -d '' -u "$socket" frame
  exec {socket}>&-
  [[ "$frame" == *RECEIPT* ]] || die "the message was refused: $frame"
}

queues_row() { # what, the value of SECONDS at its start
  row "queues: $1" "$((SECONDS - $2)) s" "live heap $(($(live_heap_bytes "$NODE") >> 20)) MiB" | tee -a "$WORK/table" >&2
}

queues() {
  local began ready
  STOMP_PORT="$(free_ports 1)"
  AKKORD_HEAP=1g start_stomp
  queue_definitions >"$WORK/definitions.json"
  began=$SECONDS
  queue_command queue import "$WORK/definitions.json" >/dev/null
  queues_row "import $QUEUES with their bindings" "$began"
  began=$SECONDS
  send_to_all_queues
  queues_row "one message to all" "$began"
  began=$SECONDS
  ready="$(queue_command queue list | awk '$3 == 1' | wc -l)"
  queues_row "count them; $ready have the message" "$began"
  end 9 "$NODE"
  rm -rf "$WORK/data"
}
