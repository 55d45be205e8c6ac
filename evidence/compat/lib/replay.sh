# shellcheck shell=bash
# Replays the codes of a fixture. It follows fixture.sh.

# replay CLASS [SOURCE…]: prints the schedule and the effects of each line of $CODES or fixture/codes.txt, which names a method of the class.
replay() {
  local path
  path=$(published_jars "${STARLING%/*}")
  run_java -cp "$path:$(compiled "$path" "$COMPAT/src/replay" "${@:2}")" Replay "$1" "${CODES:-fixture/codes.txt}"
}
