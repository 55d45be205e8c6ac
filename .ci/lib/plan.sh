# shellcheck shell=bash
# The functions with which a tier declares its steps, and the selection of steps by name. A step's full name is PART/NAME.

steps=() selected=() stage_count=0
declare -A step_stage step_load step_limit step_command step_builds

# stage: the following steps start after all earlier ones have ended.
stage() { stage_count=$((stage_count + 1)); }

# part NAME: names the following steps.
part() { current_part=$1; }

# step NAME LOAD LIMIT_SECONDS COMMAND…
# The command ends with its test counts; .ci/check adds them to one that does not. LOAD decides what runs beside the step. It is one of these:
#
#   a number   the CPU time that the step uses, in percent of its wall-clock time on an idle machine
#   alone      the step asserts a time bound, so only idle steps run beside it
#   idle       the step has no deadline of any kind, and gets only the CPU time that the others leave
step() {
  local id=$current_part/$1
  [[ -z ${step_stage[$id]:-} && $2 =~ ^([1-9][0-9]*|alone|idle)$ ]] || refuse "the step $id is declared twice, or its load \"$2\" is invalid."
  steps+=("$id")
  step_stage[$id]=$stage_count step_load[$id]=$2 step_limit[$id]=$3 step_command[$id]=$(printf '%q ' "${@:4}")
}

# build_step NAME LOAD LIMIT_SECONDS COMMAND…
# Declares a step whose output the later stages use. It runs whenever one of their steps does, and they do not run if it fails.
build_step() {
  step "$@"
  step_builds[$current_part/$1]=yes
}

# select_steps [NAME…]: sets `selected` to the named parts and steps, or to all steps.
select_steps() {
  local name id
  for name in "$@"; do
    [[ " ${steps[*]} ${steps[*]%/*} " == *" $name "* ]] \
      || refuse "the ${tier/full/full tier} has no part or step \"$name\". See '.ci/run --list' and '.ci/run full --list'."
  done
  for id in "${steps[@]}"; do
    [[ $# != 0 && " $* " != *" $id "* && " $* " != *" ${id%/*} "* ]] || selected+=("$id")
  done
}

list_steps() {
  local id
  for id in "${selected[@]}"; do
    printf '%-28s %s\n' "$id" "${step_command[$id]% }"
  done
}
