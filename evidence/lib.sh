# shellcheck shell=bash
# The shell library of the evidence scripts. A bash script sources it before it changes its directory or its arguments:
#
#   . "$(dirname -- "${BASH_SOURCE[0]}")/../../lib.sh"
#   need_debian jq
#   ensure_build
#   check 'the version is printed' prints '[0-9]' "$STARLING" --version
#   finish
#
# The library sets these variables:
#
#   ROOT       the repository
#   HERE       the folder of the script
#   WORK       a temporary folder, which is removed when the script ends
#   STARLING   the launcher under test; the environment may name another one than ROOT/starling
#
# It reads these:
#
#   EVIDENCE_CACHE    the folder for foreign programs and built releases, which all checkouts share
#   EVIDENCE_BUILT    if not empty, the program and the tests are up to date, and no script builds them
#   EVIDENCE_STRICT   if not empty, a skipped check fails the script
#   EVIDENCE_TCP_CONTROL   the congestion control of the kernel's TCP in network namespaces, such as bbr; the default is cubic
#
# Each file in lib/ documents its functions. The library owns the traps for EXIT, HUP, INT and TERM.

ROOT=$(CDPATH='' cd -P -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd) || exit 2
HERE=$(CDPATH='' cd -P -- "$(dirname -- "$0")" && pwd) || exit 2
SCRIPT=$HERE/${0##*/}
SCRIPT_ARGUMENTS=("$@")
SCRIPT_DIRECTORY=$PWD
export STARLING=${STARLING:-$ROOT/starling}
export EVIDENCE_CACHE=${EVIDENCE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/starling-evidence}
export PATH=$PATH:/usr/sbin:/sbin
# Python scripts import lib/waiting.py.
export PYTHONPATH=$ROOT/evidence/lib${PYTHONPATH:+:$PYTHONPATH} PYTHONDONTWRITEBYTECODE=1

. "$ROOT/evidence/lib/checks.sh"
. "$ROOT/evidence/lib/processes.sh"
. "$ROOT/evidence/lib/waiting.sh"
. "$ROOT/evidence/lib/build.sh"
. "$ROOT/evidence/lib/junit.sh"
. "$ROOT/evidence/lib/packages.sh"
. "$ROOT/evidence/lib/isolation.sh"
# Checks do not use the identity and the configuration of the developer.
export STARLING_HOME=$WORK/no-profile

# Prints the comment at the top of the script. It exits with code 0 if the user has asked for help, and otherwise with code 2.
usage() {
  local text
  text=$(sed -n '2,/^[^#]/{/^# shellcheck/!s/^# \{0,1\}//p;}' "$SCRIPT")
  [[ " ${SCRIPT_ARGUMENTS[*]} " != *' --help '* ]] || { echo "$text" && exit 0; }
  refuse "the arguments \"${SCRIPT_ARGUMENTS[*]}\" are wrong or incomplete."$'\n\n'"$text"
}

# refuse MESSAGE: reports a wrong argument and exits with code 2.
refuse() {
  echo "${SCRIPT#"$ROOT"/}: $1" >&2
  exit 2
}

# parse_quick "$@" && shift
# Succeeds if the first argument is --quick. `quick` and checks.mjs then report quick mode.
parse_quick() {
  export EVIDENCE_QUICK=
  [[ ${1:-} == --quick ]] || return 1
  EVIDENCE_QUICK=1
  isolated || echo 'Quick mode: only a subset of the checks runs.'
}

quick() { [[ -n ${EVIDENCE_QUICK:-} ]]; }
