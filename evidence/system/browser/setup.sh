# shellcheck shell=bash
# Builds and runs the JUnit tests that drive a browser. A script sources it after lib.sh. The script `run` describes the arguments.

# parse_browser_arguments [--quick | --rest] [TESTS] [-DNAME=VALUE…]
# Sets TEST_TAGS, `settings`, and `tests` if the arguments name any.
parse_browser_arguments() {
  export TEST_TAGS='(any() | none())'
  settings=()
  if parse_quick "$@"; then
    TEST_TAGS=quick && shift
  elif [[ ${1:-} == --rest ]]; then
    TEST_TAGS='!quick' && shift
  fi
  [[ ${EVIDENCE_BROWSER:-} != firefox ]] || TEST_TAGS+=' & !chromium'
  case ${1:-} in
    '' | -*) ;;
    !*) tests+=,$1 && shift ;;
    *) tests=$1 && shift ;;
  esac
  while (($# > 0)); do
    [[ $1 == -D* ]] || usage
    settings+=("$1") && shift
  done
}

build_browser_tests() {
  ensure_build
  build_tests evidence/system/browser
}

# Runs the selected tests and ends the script. Call it after `isolate`.
run_browser_tests() {
  export ROOT WORK STARLING_JARS
  junit evidence/system/browser "$tests" "-Djava.io.tmpdir=$WORK" "${settings[@]}"
  finish
}
