# shellcheck shell=bash
# The temporary folder and the background processes of a script. Both are cleaned up however the script ends.

# start LOG COMMAND…
# Starts a program in the background with its output in WORK/LOG, and leaves its process id in $!.
start() {
  local log=$WORK/$1
  shift
  : >"$log"
  "$@" >>"$log" 2>&1 </dev/null &
}

# locked FILE COMMAND…: runs the command in this shell while no other script holds the lock. Without flock, it takes no lock.
locked() {
  mkdir -p "${1%/*}" || return
  { { ! type -P flock >/dev/null || flock 7; } && "${@:2}" 7>&-; } 7>"$1"
}

# A prefix for a command that must obey file permissions even as root, so that tests of unreadable files are not skipped.
WITH_FILE_PERMISSIONS=(setpriv '--bounding-set=-dac_override,-dac_read_search' '--inh-caps=-dac_override,-dac_read_search')
((EUID == 0)) && [[ -O $ROOT ]] && "${WITH_FILE_PERMISSIONS[@]}" test -w "$ROOT" 2>/dev/null || WITH_FILE_PERMISSIONS=(env)

no_jobs_running() { [[ -z $(jobs -pr) ]]; }

# Ends the background jobs of this shell with SIGTERM, and with SIGKILL if they are still running after ten seconds.
# shellcheck disable=SC2046 # one argument for each process id
stop_jobs() {
  no_jobs_running && return
  kill $(jobs -pr) 2>/dev/null || true
  wait_until 10 no_jobs_running || kill -KILL $(jobs -pr) 2>/dev/null || true
  wait 2>/dev/null
}

if [[ $$ == 1 && -n ${EVIDENCE_ISOLATED_WORK:-} ]]; then
  # `isolate` started this process. The kernel ends its children, and the script outside removes the folder.
  WORK=$EVIDENCE_ISOLATED_WORK
  # Only the children that a process has waited for count towards its CPU time.
  trap '{ kill -KILL $(jobs -pr) && wait $(jobs -p); } 2>/dev/null || true' EXIT
else
  WORK=$(mktemp -d "${TMPDIR:-/tmp}/starling.XXXXXX") || exit 2
  trap 'stop_jobs; rm -rf "$WORK"' EXIT
fi
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM
