# shellcheck shell=bash
# Prints the progress of a run, and its result.

minutes() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

report_start() { printf '%6s  %s started\n' "$(minutes $SECONDS)" "$1"; }

report_end() {
  load_result "$1"
  printf '%6s  %s %s after %d s\n' "$(minutes $SECONDS)" "$1" "$verdict" "$seconds"
}

report_failure() {
  local log
  log=$(log_of "$1")
  printf '\n== %s %s\ncommand: %s\nlog: %s\n' "$1" "$verdict" "${step_command[$1]}" "$log"
  {
    grep -aE -A 30 '^(FAIL|skip) |\[ERROR\]' "$log" | grep -av '^pass ' | head -n 100
    echo 'The log ends with:'
    tail -n 10 "$log"
  } | cut -c 1-400 | sed 's/^/| /'
}

# report_parts STEP…: adds up the times of each part. Its steps overlap, so a part that runs by itself takes less than that sum.
report_parts() {
  local id part
  local -A part_seconds part_cpu
  for id in "$@"; do
    load_result "$id"
    part=${id%/*}
    part_seconds[$part]=$((${part_seconds[$part]:-0} + seconds)) part_cpu[$part]=$((${part_cpu[$part]:-0} + cpu_seconds))
  done
  printf '\n%-28s %7s %7s\n' 'part (sum of its steps)' time CPU
  for part in $(printf '%s\n' "${@%/*}" | uniq); do
    printf '%-28s %7s %7s\n' "$part" "$(minutes "${part_seconds[$part]}")" "$(minutes "${part_cpu[$part]}")"
  done
}

# Succeeds if all selected steps have passed.
report() {
  local id shown=() unsuccessful=0 remaining=0 note all_cpu=0 all_passed=0 all_failed=0 all_skipped=0
  for id in "${steps[@]}"; do
    has_passed "$id" || remaining=$((remaining + 1))
    [[ " ${selected[*]} " == *" $id "* || ($verdict == passed && $failed_attempts != 0) || (-n ${step_builds[$id]:-} && $verdict != not-run) ]] || continue
    shown+=("$id")
    [[ $verdict == passed ]] || unsuccessful=$((unsuccessful + 1))
    [[ $verdict == passed || $verdict == not-run ]] || report_failure "$id"
  done

  printf '\n%-28s %7s %7s %7s  %s\n' step time CPU checks result
  for id in "${shown[@]}"; do
    load_result "$id"
    note=''
    [[ $verdict != passed || $failed_attempts == 0 ]] || note=", but $failed_attempts of its attempts failed"
    printf '%-28s %7s %7s %7d  %s\n' "$id" "$(minutes "$seconds")" "$(minutes "$cpu_seconds")" $((passed + failed + skipped)) "$verdict$note"
    all_cpu=$((all_cpu + cpu_seconds)) all_passed=$((all_passed + passed)) all_failed=$((all_failed + failed)) all_skipped=$((all_skipped + skipped))
  done
  report_parts "${shown[@]}"
  printf '\nThis run took %s on %d processors. The steps above used %s of CPU time.\n' "$(minutes $SECONDS)" "$(nproc)" "$(minutes $all_cpu)"

  if ((unsuccessful > 0)); then
    echo "$VERSION FAILED the ${tier/full/full tier}: $unsuccessful of ${#shown[@]} steps did not pass."
  elif ((remaining > 0)); then
    echo "$VERSION passed these steps. It has not yet passed $remaining more of the ${tier/full/full tier}."
  else
    echo "$VERSION passed the ${tier/full/full tier}."
  fi
  echo "$all_passed passed, $all_failed failed, $all_skipped skipped"
  ((unsuccessful == 0))
}
