# shellcheck shell=bash
# Runs JUnit tests through Maven and adds their results to the script's totals.

# junit MODULE TESTS [MAVEN_ARGUMENT…]
# TESTS is a Surefire pattern and may name tests of any tier. It is a failure if Maven fails or if no test matches.
junit() {
  local module=$1 tests=$2 began=$SECONDS status=0 total failed skipped
  shift 2
  : >"$WORK/junit.began"
  maven -Pall-tests -pl "$module" -am test "-Dtest=$tests" -Dsurefire.failIfNoSpecifiedTests=false "$@" || status=$?
  read -r total failed skipped < <(junit_totals "$ROOT/$module/target/surefire-reports" "$WORK/junit.began")
  checks_passed=$((checks_passed + total - failed - skipped))
  checks_failed=$((checks_failed + failed))
  checks_skipped=$((checks_skipped + skipped))
  if ((failed > 0)); then
    echo "FAIL  $tests: $failed of $total tests failed"
  elif ((status != 0 || total == 0)); then
    fail "$tests: Maven exited with code $status after $total tests"
  else
    echo "pass  $tests: $total tests, $skipped of them skipped ($((SECONDS - began)) s)"
  fi
}

# junit_totals FOLDER STAMP: prints how many tests ran, failed and were skipped in the reports that are newer than the stamp.
junit_totals() {
  find "$1" -name 'TEST-*.xml' -newer "$2" -exec cat {} + 2>/dev/null | awk '
    function count(name) { return match($0, " " name "=\"[0-9]+\"") ? substr($0, RSTART + length(name) + 3) + 0 : 0 }
    /<testsuite / { total += count("tests"); failed += count("errors") + count("failures"); skipped += count("skipped") }
    END { print total + 0, failed + 0, skipped + 0 }'
}
