# shellcheck shell=bash
# Locates releases and builds, and runs Java tools against them. A TREE is a built source tree: ROOT, or a release in target/.

COMPAT=$ROOT/evidence/compat
TOOLS=$COMPAT/target/tools

releases() { (cd "$COMPAT/releases" && printf '%s\n' */ | tr -d /); }

# jars TREE [GLOB [SEPARATOR]]: prints the class path of the tree.
# shellcheck disable=SC2086 # the glob is expanded here
jars() { printf '%s\n' "$1"/apps/target/starling/lib/${2:-*}.jar | paste -sd "${3:-:}" -; }

compile() { "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -proc:none -Xlint:all -Werror "$@"; }

run_java() {
  timeout --foreground -k 5 300 "$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow "$@"
}

# api ACTION TREE [LISTING]: see src/api/Api.java.
api() {
  local declarations
  declarations=$(find "$2" -mindepth 1 \( -name target -o -name node_modules -o -name .git \) -prune \
    -o -path '*/src/main/java/module-info.java' -print | paste -sd : -)
  run_java -cp "$TOOLS" Api "$1" "$(jars "$2")" "$declarations" "${@:3}"
}
