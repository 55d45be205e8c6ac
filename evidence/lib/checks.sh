# shellcheck shell=bash
# Counts checks, prints each result, and ends the script with the totals.

checks_passed=0 checks_failed=0 checks_skipped=0

# pass NAME
pass() {
  checks_passed=$((checks_passed + 1))
  echo "pass  $1"
}

# fail NAME [LOG…]: also prints the end of each log file.
fail() {
  checks_failed=$((checks_failed + 1))
  echo "FAIL  $1"
  shift
  (($# == 0)) || tail -n 30 -- "$@" 2>&1 | cut -c 1-600 | sed 's/^/        /'
}

# skip NAME REASON
skip() {
  checks_skipped=$((checks_skipped + 1))
  echo "skip  $1: $2"
}

# check NAME COMMAND…
# Passes if the command succeeds, and returns 1 if it does not. The command runs in this shell, so it can set variables.
# Its output is shown if it fails, or if EVIDENCE_VERBOSE is set.
check() {
  local check_name=$1 check_began=$SECONDS check_log=$WORK/check-$((checks_passed + checks_failed)).log
  shift
  if "$@" >"$check_log" 2>&1; then
    pass "$check_name ($((SECONDS - check_began)) s)"
    [[ -z ${EVIDENCE_VERBOSE:-} ]] || sed 's/^/        /' "$check_log"
  else
    fail "$check_name ($((SECONDS - check_began)) s)" "$check_log"
    return 1
  fi
}

# prints PATTERN COMMAND…
# Succeeds if the output of the command matches the extended regular expression. The command's exit code is ignored.
prints() {
  local pattern=$1 output
  shift
  output=$("$@" 2>&1 </dev/null) || true
  printf '%s\n' "$output"
  grep -aqE -- "$pattern" <<<"$output" && return
  echo "The output does not match: $pattern"
  return 1
}

# Prints the totals and exits. The exit code is 1 if a check failed or if there was none, and with EVIDENCE_STRICT if one was skipped.
finish() {
  ((checks_passed + checks_failed + checks_skipped > 0)) || fail 'no check ran'
  echo "$checks_passed passed, $checks_failed failed, $checks_skipped skipped"
  [[ -z ${EVIDENCE_STRICT:-} ]] || ((checks_skipped == 0)) || exit 1
  exit $((checks_failed > 0))
}

# abort MESSAGE [LOG…]: counts a failure that the script cannot continue after, and finishes.
abort() {
  fail "$@"
  finish
}

# skip_all REASON: skips the rest of the script because this machine cannot run it, and finishes.
skip_all() {
  skip "${SCRIPT#"$ROOT"/}" "$1"
  finish
}
