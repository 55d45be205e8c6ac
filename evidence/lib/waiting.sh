# shellcheck shell=bash
# Waits for conditions with a deadline, so that no script sleeps for a guessed time.

# wait_until SECONDS COMMAND…
# Repeats the command until it succeeds, and returns 1 at the deadline. Prints the output of the last attempt.
# The pause grows to a second after a slow attempt, so that polling with a JVM does not starve the awaited process.
wait_until() {
  local wait_seconds=$1 wait_deadline=$((SECONDS + $1)) wait_log wait_status=0 wait_began
  shift
  wait_log=$(mktemp "$WORK/wait.XXXXXX") || return 1
  until wait_began=${EPOCHREALTIME:-0} && "$@" >"$wait_log" 2>&1; do
    if ((SECONDS > wait_deadline)); then
      echo "Timed out after $wait_seconds s: $*" >>"$wait_log"
      wait_status=1
      break
    fi
    if took_long "$wait_began" "${EPOCHREALTIME:-0}"; then sleep 1; else sleep 0.1; fi
  done
  cat "$wait_log"
  return "$wait_status"
}

# took_long FROM TO: whether two values of EPOCHREALTIME are more than 200 ms apart.
took_long() { ((${2/[.,]/} - ${1/[.,]/} > 200000)); }

has_exited() { ! kill -0 "$1" 2>/dev/null; }

# exits_with CODE PID [SECONDS]: waits for a background job, 90 seconds by default, and compares its exit code.
exits_with() {
  local status=0
  wait_until "${3:-90}" has_exited "$2" || return
  wait "$2" || status=$?
  echo "The exit code is $status."
  ((status == $1))
}

# wait_for_match FILE PATTERN [SECONDS]
# Waits until the file matches the extended regular expression, 60 seconds by default, and prints the first match.
wait_for_match() {
  if wait_until "${3:-60}" grep -aqE -- "$2" "$1" >&2; then
    grep -aoE -m 1 -- "$2" "$1" | sed -n 1p
  else
    tail -n 30 -- "$1" >&2
    return 1
  fi
}

# await_log LOG PATTERN: waits until WORK/LOG matches, and aborts the script if it does not.
await_log() {
  wait_for_match "$WORK/$1" "$2" >/dev/null 2>&1 || abort "the log of $1 does not match: $2" "$WORK/$1"
}

# port_is_bound tcp|udp PORT: needs `ss` from iproute2.
port_is_bound() { [[ -n $(ss -Hln "--$1" "sport = :$2") ]]; }

# await_port tcp|udp PORT LOG: waits until a server has bound the port, and aborts the script if none does.
await_port() {
  wait_until 60 port_is_bound "$1" "$2" || abort "$3 did not bind $1 port $2" "$WORK/$3"
}
