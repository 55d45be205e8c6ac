# shellcheck shell=bash
# Runs the stages one after another, and the steps of a stage side by side.

# Steps use the CPU in bursts, so their loads may add up to somewhat more than the processors have.
LOAD_MAX=${EVIDENCE_LOAD_MAX:-$(($(nproc) * 115))}
declare -A running=()

run_selected_steps() {
  local id stage last_stage=-1 due=' ' queue
  for id in "${selected[@]}"; do
    has_passed "$id" || due+="$id " last_stage=${step_stage[$id]}
  done
  for ((stage = 0; stage <= last_stage; stage++)); do
    queue=()
    for id in "${steps[@]}"; do
      [[ ${step_stage[$id]} == "$stage" ]] || continue
      [[ $due != *" $id "* && (-z ${step_builds[$id]:-} || $stage == "$last_stage") ]] || queue+=("$id")
    done
    run_stage "${queue[@]}"
    for id in "${queue[@]}"; do
      [[ -n ${step_builds[$id]:-} ]] || continue
      has_passed "$id" || return
      export EVIDENCE_BUILT=1
    done
  done
}

# Starts each step as soon as it fits. If several fit, the one that the tier declares first starts.
run_stage() { # run_stage STEP…
  local id waiting
  while (($# + ${#running[@]} > 0)); do
    waiting=()
    for id in "$@"; do
      if fits "$id"; then
        report_start "$id"
        run_step "$id" &
        running[$id]=$!
      else
        waiting+=("$id")
      fi
    done
    set -- "${waiting[@]}"
    until collect_ended_steps; do sleep 0.2; done
  done
}

# A step always fits on an empty machine. Idle steps are counted apart from the others, as one processor each.
fits() { # fits STEP
  local id load=0 busy=0 idle=0
  for id in "$1" "${!running[@]}"; do
    case ${step_load[$id]} in
      idle) idle=$((idle + 1)) ;;
      alone) busy=$((busy + 1)) load=$((load + LOAD_MAX)) ;;
      *) busy=$((busy + 1)) load=$((load + ${step_load[$id]})) ;;
    esac
  done
  if [[ ${step_load[$1]} == idle ]]; then
    ((idle == 1 || idle * 100 <= LOAD_MAX))
  else
    ((busy == 1 || load <= LOAD_MAX))
  fi
}

collect_ended_steps() {
  local id none=1
  for id in "${!running[@]}"; do
    ! kill -0 "${running[$id]}" 2>/dev/null || continue
    wait "${running[$id]}"
    unset 'running[$id]'
    report_end "$id"
    none=0
  done
  return $none
}

# Runs in a subshell. `timeout` gives the step a process group, and passes a signal on to all of it. An interrupted step has no result.
run_step() { # run_step STEP
  local began=$SECONDS command pid status
  eval "command=(${step_command[$1]})"
  [[ ${step_load[$1]} != idle ]] || command=(chrt --idle 0 "${command[@]}")
  # `timeout` holds the checkout's lock even if the run is killed. The command does not, because it may leave a daemon behind.
  timeout -k 30 "${step_limit[$1]}" bash -c 'exec "$@" 6>&-' "$1" "${command[@]}" >"$(log_of "$1")" 2>&1 </dev/null &
  pid=$!
  trap 'kill "$pid" 2>/dev/null; wait "$pid"; exit 143' HUP INT TERM
  wait "$pid"
  status=$?
  kill -KILL -- "-$pid" 2>/dev/null
  times >"$WORK/$pid.times"
  store_result "$1" "$status" $((SECONDS - began)) \
    "$(tr ms, '  .' <"$WORK/$pid.times" | LC_ALL=C awk 'NR == 2 { printf "%.0f", ($1 + $3) * 60 + $2 + $4 }')"
}
