# shellcheck shell=bash
# Sourced by `run`: the CPU time for checking and for decoding a record, by format. Needs no node.

payloads() {
  local round format check decode
  for ((round = 1; round <= ROUNDS; round++)); do
    say "payloads: round $round of $ROUNDS"
    client PayloadCosts >"$WORK/payloads"
    while read -r format check decode _; do
      echo "$check" >>"$WORK/check-$format"
      echo "$decode" >>"$WORK/decode-$format"
    done <"$WORK/payloads"
  done
  for format in AVRO PROTOBUF JSON; do
    result "$format: checking a record's content" "µs" "$WORK/check-$format"
    result "$format: decoding a record to JSON" "µs" "$WORK/decode-$format"
  done
}
