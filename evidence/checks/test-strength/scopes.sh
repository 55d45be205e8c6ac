# shellcheck shell=bash
# Reads scopes.tsv, and provides the tools of pom.xml.

# select_scopes [NAME…]: sets `scopes` to the named scopes, or to all, and builds their tests.
select_scopes() {
  local all name
  all=$(awk -F '\t' '!/^#/ { print $1 }' "$HERE/scopes.tsv" | xargs)
  read -r -a scopes <<<"${*:-$all}"
  for name in "${scopes[@]}"; do
    [[ " $all " == *" $name "* ]] || refuse "there is no scope \"$name\"; use one of: $all"
    read_scope "$name"
    build_tests "${test_modules[@]}"
  done
  isolated || ! outdated "$TOOLS" "$HERE/pom.xml" \
    || maven -f "$HERE/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath "-Dmdep.outputFile=$TOOLS" \
      -Dmdep.regenerateFile=true || abort 'the tools cannot be downloaded'
}

REPORTS=$ROOT/target/test-strength
TOOLS=$REPORTS/tools.classpath

# read_scope NAME: sets `sample`, `module`, `classes`, `test_modules`, `tests` and `long_tests`.
read_scope() {
  local modules
  IFS=$'\t' read -r _ sample module classes modules tests long_tests < <(awk -F '\t' -v name="$1" '$1 == name' "$HERE/scopes.tsv")
  IFS=, read -r -a test_modules <<<"$modules"
  classes=dev.starling.${classes//,/,dev.starling.} tests=dev.starling.${tests//,/,dev.starling.}
  long_tests=${long_tests:+dev.starling.${long_tests//,/,dev.starling.}}
}

# tool PATTERN: prints the jars of the tools whose paths match.
tool() { tr : '\n' <"$TOOLS" | grep -E "$1"; }
