# shellcheck shell=bash disable=SC2034,SC2154 # shares its variables with bin/akkord
# Part of bin/akkord: the program in a package, and its archive of classes. An archive fits only the JVM and the folder that it
# was made with, so a package brings the list of the classes, and the archive is made where the package is installed.

lib="$home/lib"
options_file="$home/conf/jvm.options"
sql_libraries="$lib/sql"
[ ${#program[@]} -eq 1 ] || fail "$lib has several versions of the program: unpack each package into a folder of its own"

# Sets `class_path`, in the same order in every locale: the archive of classes fits no other.
list_jars() {
  local LC_ALL=C jar
  class_path="${program[0]}"
  for jar in "$lib"/*.jar; do [ "$jar" = "${program[0]}" ] || class_path="$class_path:$jar"; done
}

use_archive() {
  wants_archive || return 0
  options+=("-Dprogram.defaults=$lib/defaults.conf")
  locate_archive
  if [ -s "$archive" ]; then
    options+=("-XX:SharedArchiveFile=$archive")
  elif [ "$command_name" = start ] && [ -n "$archive" ]; then
    dump_in_background
  fi
}

make_archive() {
  wants_archive || return 0
  locate_archive
  dump_archive
}

wants_archive() {
  [ "${AKKORD_ARCHIVE:-on}" != off ] && [ -s "$lib/classes.list" ]
}

# Sets `archive`: in the package's folder `cache` for whoever may write there, else in the user's own; empty if neither will do.
locate_archive() {
  local place build
  place="$(printf '%s\n' "$home" "$jdk" | cksum)"
  # by content: the files of all builds have one date
  build="$({ cat "$lib"/akkord-*.jar "$jdk/release" 2>/dev/null || echo "$version"; echo "$class_path"; } | cksum)"
  archive="$home/cache/${place%% *}-${build%% *}.jsa"
  if [ -r "$archive" ] || [ -w "$home/cache" ] || { [ ! -e "$home/cache" ] && [ -w "$home" ]; }; then return; fi
  archive="${XDG_CACHE_HOME:-${HOME:-}/.cache}/akkord/${archive##*/}"
  # an archive is code: not that of another user
  if [ -e "${archive%/*}" ] && [ ! -O "${archive%/*}" ]; then archive=""; fi
}

# dump_archive [COMMAND...]: the JVM is run by that command.
dump_archive() {
  local draft="$archive.$$" said old
  { [ -n "$archive" ] && mkdir -p "${archive%/*}" 2>/dev/null; } ||
    fail "there is no folder for the archive of classes: set XDG_CACHE_HOME to one of your own"
  if ! said="$("$@" "$java" "${options[@]}" -Xshare:dump -Xmx256m "-XX:SharedClassListFile=$lib/classes.list" \
    "-XX:SharedArchiveFile=$draft" 2>&1)"; then
    rm -f "$draft"
    fail "the archive of classes could not be made, so starts take longer: ${said##*$'\n'}"
  fi
  # a JVM does not check what it maps: after a loss of power the file must be whole or absent
  sync "$draft"
  mv -f "$draft" "$archive"
  for old in "${archive%-*}"-*; do [ "$old" = "$archive" ] || rm -rf "$old"; done
}

# For the next start, beside this one. The mark keeps several nodes from doing it at once, and a failure from recurring for an hour.
dump_in_background() (
  exec </dev/null >/dev/null 2>&1
  {
    mkdir -p "${archive%/*}"
    find "$archive.begun" -mmin +60 -delete || true
    mkdir "$archive.begun" && dump_archive nice -n 19
  } &
)
