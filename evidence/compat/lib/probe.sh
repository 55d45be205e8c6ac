# shellcheck shell=bash
# The start of every script in interface/, stored/ and live/. Such a script runs the launcher STARLING, in a temporary folder,
# and fails at its first failing command. What it observes of the program's interface is appended to the listings in OBSERVED.
# LISTING_SUFFIX gives each part of `run` listings of its own.

. "$(dirname -- "${BASH_SOURCE[0]}")/../../lib.sh"
. "$ROOT/evidence/compat/lib/builds.sh"
set -Eeuo pipefail
shopt -s inherit_errexit
trap 'echo "${BASH_SOURCE[0]##*/}, line $LINENO, failed: $BASH_COMMAND" >&2' ERR
trap 'status=$?; set +e; trap - ERR; ((status == 0)) || tail -n 4 "$WORK"/*.{out,err} >&2 2>/dev/null; stop_jobs; rm -rf "$WORK"' EXIT
cd "$WORK" || exit

export STARLING_NO_BUILD=1 STARLING_NO_TRAINING=1 STARLING_JAVA_OPTS=-XX:TieredStopAtLevel=1
LOOPBACK=/ip4/127.0.0.1/tcp
declare -A server_pids

# Without --foreground, timeout passes a signal on twice, and at the second signal the program exits without saving its state.
starling() { timeout --foreground -k 5 300 "$STARLING" "$@"; }

# run_program NAME ARGUMENT…: runs a program of src/programs on the jars of STARLING.
# shellcheck disable=SC2086 # several options in one variable
run_program() {
  local path
  path=$(jars "${STARLING%/*}")
  run_java $STARLING_JAVA_OPTS -cp "$path:$(compiled "$path" "$COMPAT/src/programs/$1.java")" "$@"
}

# expect ACTUAL EXPECTED
expect() {
  [[ $1 == "$2" ]] && return
  printf 'expected: %s\nbut got:  %s\n' "$2" "$1" >&2
  return 1
}

# json_facts SUBJECT: prints the path and the type of each field in the JSON values on stdin. Keys that are data, and the
# cells of tables, are left out.
json_facts() {
  jq -r --arg subject "$1" '
    ($subject + (if .event? // null | type == "string" then " " + .event else "" end)) as $name
    | paths as $path
    | select(all($path[]; type == "number" or test("^[A-Za-z][A-Za-z0-9]{0,30}$")))
    | ($path | map(if type == "number" then "[]" else "." + . end) | add) as $field
    | select($field | contains("[][]") | not)
    | getpath($path) | type | select(. != "object" and . != "array" or ($path[-1] | type) == "string")
    | "\($name): \($field)" + (if . == "null" then "" else "=\(.)" end)'
}

# observe SUBJECT: copies JSON lines from stdin to stdout, and notes their fields.
observe() {
  local lines
  lines=$(cat)
  json_facts "$1" <<<"$lines" >>"$OBSERVED/json${LISTING_SUFFIX:-}.txt"
  printf '%s\n' "$lines"
}

# json SUBJECT ARGUMENT…: runs a command with --json, prints its output, and notes its fields.
json() { starling "${@:2}" --json | observe "$1"; }

# note_exit SUBJECT COMMAND…: notes the exit code of the command.
note_exit() {
  local status=0
  "${@:2}" || status=$?
  ((status != 124)) # The command has timed out.
  echo "$1: $status" >>"$OBSERVED/exit-codes${LISTING_SUFFIX:-}.txt"
}

# serve NAME ARGUMENT…: starts a command with --json in the background.
serve() {
  local options=$STARLING_JAVA_OPTS caches=("${STARLING%/*}"/apps/target/starling/aot/*-streams.aot)
  # The launcher gives these commands no AOT cache, but here they end within seconds. The JVM ignores a cache that does not fit.
  [[ ! $2 =~ ^(up|host)$ || ! -e ${caches[0]} || ${caches[0]} == *' '* ]] || options+=" -XX:AOTCache=${caches[0]}"
  : >"$WORK/$1.out"
  STARLING_JAVA_OPTS=$options timeout --foreground -k 90 600 "$STARLING" "${@:2}" --json >>"$WORK/$1.out" 2>"$WORK/$1.err" <"${INPUT:-/dev/null}" &
  server_pids[$1]=$!
}

# event NAME EVENT [JQ_CONDITION]: waits until the background command has printed the event, prints it, and notes its fields.
event() {
  wait_until 120 printed_or_ended "$@" >&2
  first_printed "$@" | observe "$1"
}

first_printed() {
  local lines
  lines=$(grep -aE "^\\{\"event\":\"$2\".*\\}\$" "$WORK/$1.out") || return
  (($# < 3)) || lines=$(jq -c "select($3)" <<<"$lines")
  [[ -n $lines ]] && printf '%s\n' "${lines%%$'\n'*}"
}

printed_or_ended() { first_printed "$@" >/dev/null || ! kill -0 "${server_pids[$1]}" 2>/dev/null; }

# await_exit NAME: returns the exit code of the background command.
await_exit() { wait "${server_pids[$1]}"; }

# end_with SIGNAL NAME: ends the background command, and returns its exit code.
end_with() { kill "-$1" "${server_pids[$2]}" && await_exit "$2"; }

# stop NAME [SIGNAL]: ends the background command, and fails unless it exits with the code for that signal.
stop() {
  local signal=${2:-TERM} status=0
  end_with "$signal" "$1" || status=$?
  expect "$status" $((128 + $(kill -l "$signal")))
}
