# shellcheck shell=bash disable=SC2034,SC2154 # shares its variables with bin/akkord
# Part of bin/akkord: the program in a checkout, which is built on first use, and its archive of classes.

target="$home/sharding/target"
options_file="$home/bin/jvm.options"
sql_libraries="$target/sql-lib"

# Sets `release` and `program`. Maven leaves the jars of other versions where they are, but notes the version that it built last.
is_built() {
  local note="$target/maven-archiver/pom.properties" key value
  release='*'
  if [ -r "$note" ]; then
    while IFS='=' read -r key value; do [ "$key" != version ] || release="${value%$'\r'}"; done <"$note"
  fi
  # shellcheck disable=SC2206 # without the note it is a pattern
  program=("$target"/akkord-sharding-$release.jar)
  [ -f "${program[0]:-}" ] && [ -d "$target/lib" ]
}

# Turns Maven's output into one line for each module, and its errors.
show_progress() {
  local line module='^\[INFO\] Building Akkord (.*) [0-9][^ ]* +(\[[0-9]+/[0-9]+\])'
  while IFS= read -r line; do
    if [[ "$line" =~ $module ]]; then echo "akkord: ${BASH_REMATCH[2]} ${BASH_REMATCH[1]}"; fi
    case "$line" in
      *'(archive-of-classes)'*) echo "akkord: making the archive of classes, which shortens every start" ;;
      '[ERROR]'* | akkord:*) echo "$line" ;;
    esac
  done
}

build() {
  [ -f "$home/pom.xml" ] || fail "there is no program in $target, and no pom.xml to build it from"
  command -v mvn >/dev/null 2>&1 ||
    fail "must be built once, and there is no mvn: install Maven 3.8 or newer, or build with 'mvn package' elsewhere"
  [ -x "$jdk/bin/javac" ] || [ -n "${JAVA_HOME:-}" ] ||
    fail "must be built once, and $java has no compiler: install a JDK (17 or newer), not only a runtime"
  echo "akkord: building on first use (about two minutes, and the downloads) ..." >&2
  (cd "$home" && mvn -B -ntp package -Punchecked -pl sharding -am) 2>&1 </dev/null | show_progress >&2 ||
    fail "the build failed; 'cd $home && mvn package -DskipTests' shows why"
  is_built || fail "the build left no program in $target"
}

is_built || build

# Sets `class_path`, in the same order in every locale: the archive of classes fits no other.
list_jars() {
  local LC_ALL=C jar
  class_path="${program[0]}"
  for jar in "$target"/lib/*.jar; do
    case "${jar##*/}" in akkord-*-$release.jar) ;; akkord-*) continue ;; esac
    class_path="$class_path:$jar"
  done
}

# An archive of the loaded classes halves the time to start. `mvn package` makes it, with the JDK it runs on, by a short run of
# a node on a temporary folder; `akkord archive` makes one for another JDK. Without it everything works, only slower.
archive="$target/akkord-java-$version.jsa"
# Written by the same run: the defaults of all libraries in one file.
defaults="$target/akkord-java-$version.conf"
# What the packages take of that run.
rehearsed="$target/rehearsed"

# Each module may have been built anew by itself.
archive_fits() {
  local jar
  [ "${AKKORD_ARCHIVE:-on}" != off ] && [ -s "$archive" ] || return 1
  for jar in "${program[0]}" "$target"/lib/akkord-*.jar; do
    if [ "$jar" -nt "$archive" ]; then return 1; fi
  done
}

use_archive() {
  if archive_fits; then options+=("-XX:SharedArchiveFile=$archive" "-Dprogram.defaults=$defaults"); fi
}

make_archive() {
  local work
  if archive_fits && [ -d "$rehearsed" ]; then return; fi
  rm -rf "$rehearsed"
  [ "${AKKORD_ARCHIVE:-on}" != off ] || return 0
  work="$(mktemp -d)"
  # shellcheck disable=SC2064
  trap "rm -rf '$work' '$archive.new'" EXIT
  read_node_options
  rm -f "$archive" "$defaults"
  : >"$work/classes"
  if "$java" "${options[@]}" "${node_options[@]}" "-XX:ArchiveClassesAtExit=$archive.new" "-XX:DumpLoadedClassList=$work/classes" \
    akkord.sharding.Main rehearse "$work" "$work/conf" </dev/null >"$work/log" 2>&1 && [ -s "$archive.new" ]; then
    mkdir "$rehearsed"
    cp "$work/conf" "$rehearsed/defaults.conf"
    # only the kinds of lines that every Java from 17 on reads
    sed -n -e '/ source: /d' -e 's/ id: .*//' -e '/^[^@#]/p' -e '/^@lambda-/p' "$work/classes" >"$rehearsed/classes.list"
    mv "$work/conf" "$defaults"
    mv "$archive.new" "$archive"
  else
    tail -n 20 "$work/log" >&2
    echo "akkord: there is no archive of classes, for the reason above; starts take twice as long" >&2
  fi
}
