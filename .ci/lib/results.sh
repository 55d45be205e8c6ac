# shellcheck shell=bash
# Stores the log and the result of each step, for one version of the sources. A result file has one line for each attempt.

# Prints the commit, followed by a hash of the uncommitted changes if there are any.
source_version() {
  local commit changes
  commit=$(git rev-parse --short=9 HEAD) || return
  changes=$(git diff --no-ext-diff --binary HEAD && git ls-files -z --others --exclude-standard | xargs -0r cksum --)
  echo "$commit${changes:++changes-$(git hash-object --stdin <<<"$changes" | cut -c 1-7)}"
}

refuse_results() { refuse "$RESULTS cannot be written. Check its permissions and the free space."; }

# Both tiers build in the checkout, so only one run can use it at a time.
open_results() {
  RESULTS=target/ci/$tier
  mkdir -p "$RESULTS" && exec 6>target/ci/lock || refuse_results
  flock -n 6 || refuse 'another run is using this checkout. Wait for it, or use another clone.'
  grep -qsxF "$VERSION" "$RESULTS/version" || { rm -f "$RESULTS"/* && echo "$VERSION" >"$RESULTS/version"; } || refuse_results
}

log_of() { echo "$RESULTS/${1/\//.}.log"; }

# Makes steps run again. Their failed attempts still count, so that a repetition cannot hide a flaky test.
reset_results() {
  local id
  for id in "$@"; do echo 'not-run 0 0 0 0 0' >>"$RESULTS/${id/\//.}.result" || refuse_results; done
}

# Prints how many checks passed, failed and were skipped, from the last totals of a log.
counts_in() {
  sed $'s/\e\\[[0-9;]*m//g' "$1" | awk '
    /^[0-9]+ passed, [0-9]+ failed, [0-9]+ skipped$/ { totals = $1 " " $3 " " $5 }
    END { print totals ? totals : "0 0 0" }'
}

# store_result STEP EXIT_CODE SECONDS CPU_SECONDS
store_result() {
  local passed failed skipped verdict=passed
  read -r passed failed skipped < <(counts_in "$(log_of "$1")")
  ((passed + failed + skipped > 0)) || printf '\nFAIL  the step ended without test counts\n' >>"$(log_of "$1")"
  (($2 == 0)) && ! grep -aq '^FAIL  ' "$(log_of "$1")" || verdict=FAILED
  ((skipped == 0)) && ! grep -aq '^skip  ' "$(log_of "$1")" || verdict=SKIPPED
  ((failed == 0)) || verdict=FAILED
  (($2 == 0 || $3 < ${step_limit[$1]})) || verdict=TIMED-OUT
  if [[ $(source_version) != "$VERSION" ]]; then
    verdict=FAILED
    echo 'FAIL  the sources changed during the run; see git status' >>"$(log_of "$1")"
  fi
  [[ $verdict == passed ]] || ((failed + skipped > 0)) || failed=1
  [[ $verdict == passed ]] || cp "$(log_of "$1")" "$RESULTS/${1/\//.}.failed.log"
  echo "$verdict $3 $4 $passed $failed $skipped" >>"$RESULTS/${1/\//.}.result"
}

# load_result STEP: sets verdict, seconds, cpu_seconds, passed, failed and skipped from the last attempt, and counts failed_attempts.
load_result() {
  local line file=$RESULTS/${1/\//.}.result
  verdict=not-run seconds=0 cpu_seconds=0 passed=0 failed=0 skipped=0 failed_attempts=0
  [[ -e $file ]] || return 0
  while read -r line; do
    read -r verdict seconds cpu_seconds passed failed skipped <<<"$line"
    [[ $verdict == passed || $verdict == not-run ]] || failed_attempts=$((failed_attempts + 1))
  done <"$file"
}

has_passed() { load_result "$1" && [[ $verdict == passed ]]; }
