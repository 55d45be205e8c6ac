# shellcheck shell=bash
# Locates releases and builds, and runs Java tools against them. A TREE is a built source tree: ROOT, or a release in CACHE.

COMPAT=$ROOT/evidence/compat
CACHE=${EVIDENCE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/starling-evidence}/compat
. "$COMPAT/lib/libraries.sh"

# The published modules that have classes, but that the command line does not ship.
UNSHIPPED_MODULES=(testing/junit features/micrometer)

# Prints the releases, oldest first.
releases() { cat "$COMPAT/releases/order.txt"; }

newest_release() { releases | tail -n 1; }

# jars TREE [GLOB [SEPARATOR]]: prints the class path of the tree's command line.
# shellcheck disable=SC2086 # the glob is expanded here
jars() { printf '%s\n' "$1"/apps/target/starling/lib/${2:-*}.jar | paste -sd "${3:-:}" -; }

# compiled CLASS_PATH SOURCE…: compiles the files and folders once in each run, and prints the folder of their classes.
compiled() {
  local classes sources
  classes=$TOOLS/$(cksum <<<"$*" | tr ' ' -)
  if [[ ! -d $classes ]]; then
    mapfile -t sources < <(find "${@:2}" -name '*.java' ! -name module-info.java)
    "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -proc:none -nowarn -cp "$1" -d "$classes.new" "${sources[@]}" >&2 &&
      mv "$classes.new" "$classes" || return
  fi
  echo "$classes"
}

# published_jars TREE: prints the class path of all published modules. One that has no current jar is compiled.
published_jars() {
  local base path module jar
  base=$(jars "$1"):$(library "$JUNIT"):$(library "$MICROMETER")
  path=$base
  for module in "${UNSHIPPED_MODULES[@]}"; do
    [[ -d $1/$module ]] || continue
    jar=$(jars "$1" 'starling-apps-*')
    jar=$1/$module/target/starling-${module##*/}-${jar##*/starling-apps-}
    ! outdated "$jar" "$1/$module/src/main" || jar=$(compiled "$base" "$1/$module/src/main/java") || return
    path+=:$jar
  done
  echo "$path"
}

run_java() {
  timeout --foreground -k 5 300 "$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow "$@"
}

# run_tool FOLDER CLASS ARGUMENT…: runs a tool in src/ that does not depend on Starling's classes.
run_tool() { run_java -cp "$(compiled "$TOOLS" "$COMPAT/src/$1")" "${@:2}"; }
