# shellcheck shell=bash disable=SC2034,SC2154 # shares its variables with bin/akkord
# Part of bin/akkord: the options of a node's JVM.

# Sets `node_options`: ours from jvm.options, the heap, then those of AKKORD_JVM_OPTS.
read_node_options() {
  local heap="${AKKORD_HEAP:-320m}" heap_at_first=160m size=small megabytes line from to own_options option
  # words, and nothing else: a star in `-Xlog:gc*` is not a file's name
  set -f
  # shellcheck disable=SC2206
  own_options=(${AKKORD_JVM_OPTS:-})
  set +f
  for option in ${own_options[@]+"${own_options[@]}"}; do
    case "$option" in
      -Xmx*) heap="${option#-Xmx}" ;;
      -XX:MaxHeapSize=*) heap="${option#*=}" ;;
    esac
  done
  megabytes="${heap%[kKmMgGtT]}"
  [[ "$megabytes" =~ ^[0-9]+$ ]] || megabytes=0 # the JVM says what is wrong with it
  case "$heap" in
    *[tT]) megabytes=$((10#$megabytes << 20)) ;;
    *[gG]) megabytes=$((10#$megabytes << 10)) ;;
    *[mM]) megabytes=$((10#$megabytes)) ;;
    *[kK]) megabytes=$((10#$megabytes >> 10)) ;;
    *) megabytes=$((10#$megabytes >> 20)) ;;
  esac
  # A JVM whose heap begins larger than it may become does not start. What a start leaves behind fits into 160 MB without a
  # full collection, which would take a tenth of a second; what is not used of it takes no memory.
  if [ "$megabytes" -lt 160 ]; then heap_at_first="$heap"; fi
  if [ "$megabytes" -ge 1024 ]; then size=large; fi
  case " ${own_options[*]-} " in *" -XX:+Use"*"GC "*) size=own ;; esac

  node_options=()
  [ -r "$options_file" ] || fail "cannot read $options_file"
  while read -r line || [ -n "$line" ]; do
    line="${line%$'\r'}"
    case "$line" in
      '' | '#'*) continue ;;
      small:* | large:*)
        [ "${line%%:*}" = "$size" ] || continue
        line="${line#*:}"
        ;;
      [0-9]*)
        from="${line%%-*}"
        line="${line#*-}"
        to="${line%%:*}"
        line="${line#*:}"
        rank "$from" 0
        [ "$rank_of_java" -ge "$REPLY" ] || continue
        rank "${to:-9999}" 9999
        [ "$rank_of_java" -le "$REPLY" ] || continue
        ;;
    esac
    node_options+=("$line")
  done <"$options_file"
  node_options+=("-Xms$heap_at_first" "-Xmx$heap" ${own_options[@]+"${own_options[@]}"})
}
