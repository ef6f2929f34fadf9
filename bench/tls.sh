# shellcheck shell=bash
# Sourced by `run`: Akkord and Apache Kafka in turn, each with a listener of TLS by the same settings and the same key.

TLS_RECORDS=${TLS_RECORDS:-500000} # of 1 KiB, in each case and to warm up

tls_store() { # sets TLS_CLIENT
  "${JAVA_HOME:+$JAVA_HOME/bin/}keytool" -genkeypair -keyalg RSA -keysize 2048 -dname CN=bench -ext san=ip:127.0.0.1 \
    -keystore "$WORK/tls.p12" -storepass benchmark 2>>"$WORK/tools.log"
  TLS_CLIENT=(security.protocol=SSL "ssl.truststore.location=$WORK/tls.p12" ssl.truststore.password=benchmark ssl.truststore.type=PKCS12)
}

start_with_tls() { # akkord|kafka; sets NODE, AT and TLS_AT
  # Kafka tries a handshake with itself at its start, so it needs the trust store too.
  local keys=("ssl.keystore.location=$WORK/tls.p12" ssl.keystore.password=benchmark ssl.keystore.type=PKCS12 "${TLS_CLIENT[@]:1}")
  TLS_AT="127.0.0.1:$(free_ports 1)"
  if [ "$1" = kafka ]; then
    format_kafka
    sed -i "/^\(advertised\.\)\?listeners=/s|\$|,SSL://$TLS_AT|" "$WORK/kafka.properties"
    printf '%s\n' "${keys[@]}" listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT >>"$WORK/kafka.properties"
    start_broker kafka again
  else
    printf '%s\n' "listeners=PLAINTEXT://127.0.0.1:0,SSL://$TLS_AT" "${keys[@]}" >"$WORK/tls.properties"
    AKKORD_JVM_OPTS="${AKKORD_JVM_OPTS:-} -Dconfig.file=$WORK/tls.properties" start_broker akkord
  fi
}

tls_load() { # akkord|kafka
  local name KAFKA_RECORDS=$TLS_RECORDS
  start_with_tls "$1"
  for name in warm small large; do topic "$name" 8; done
  AT=$TLS_AT
  send warm "$TLS_RECORDS" "${TLS_CLIENT[*]}" >/dev/null
  tool ReadAll "$AT" warm "$TLS_RECORDS" "${TLS_CLIENT[@]}" >/dev/null
  with_cpu "$WORK/$1-tls-small" send small "$TLS_RECORDS" "${TLS_CLIENT[*]}"
  with_cpu "$WORK/$1-tls-large" send large "$TLS_RECORDS" "${TLS_CLIENT[*]} batch.size=131072 linger.ms=5"
  with_cpu "$WORK/$1-tls-read" tool ReadAll "$AT" large "$TLS_RECORDS" "${TLS_CLIENT[@]}"
  end 9 "$NODE"
  rm -rf "$WORK/data" "$WORK/kafka-data"
}

tls() {
  local round which
  build_kafka
  tls_store
  for ((round = 1; round <= ROUNDS; round++)); do
    for which in $(brokers_in_turn "$round"); do
      say "tls: round $round of $ROUNDS, $which"
      tls_load "$which"
    done
  done
  beside "TLS, 16 KiB batches" MB/s tls-small
  beside "  CPU a GiB" s tls-small-cpu
  beside "TLS, 128 KiB batches" MB/s tls-large
  beside "  CPU a GiB" s tls-large-cpu
  beside "TLS, read, one consumer" MiB/s tls-read
  beside "  CPU a GiB" s tls-read-cpu
}
