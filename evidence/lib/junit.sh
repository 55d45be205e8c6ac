# shellcheck shell=bash
# Runs JUnit tests without Maven, on a copy of Maven's classes, and adds their results to the script's totals (ADR 66).

TEST_BUILD=$ROOT/target/tests

# Prints the modules of the default build that have tests.
test_modules() {
  local module
  for module in $(sed -n '/<\/modules>/q; s|.*<module>\(.*\)</module>|\1|p' "$ROOT/pom.xml") evidence/runner; do
    [[ ! -d $ROOT/$module/src/test || $module == evidence/harness ]] || echo "$module"
  done
}

# build_tests MODULE…
# Compiles what has changed for the tests of these modules. Call it before `isolate`, because Maven runs the first time and after a
# change that only Maven can apply. The browser driver and the fuzzer are large downloads, so only their modules ask for them.
build_tests() {
  find_jdk
  isolated || [[ -n ${EVIDENCE_BUILT:-} ]] || locked "$TEST_BUILD.lock" update_test_build "$@" || abort 'the tests do not compile'
}

update_test_build() {
  local profiles=runner
  [[ $* != *evidence/checks/fuzz* ]] || profiles=runner,fuzz
  [[ $* != *evidence/system/browser* ]] || profiles=runner,fuzz,browser
  if ! grep -qs "^$profiles" "$TEST_BUILD/profiles" || needs_maven; then
    copy_maven_build "$profiles" || return
  fi
  incremental_build "$@"
}

needs_maven() {
  local module inputs=("$ROOT"/{pom.xml,evidence/runner/src/main,apps/src/main/resources})
  while read -r module; do
    inputs+=("$ROOT/$module"/{pom.xml,src/main/java/module-info.java})
  done <"$TEST_BUILD/modules"
  # The class paths are absolute, so they do not survive a move of the checkout.
  [[ $(<"$TEST_BUILD/started") != "$ROOT" ]] || outdated "$TEST_BUILD/started" "${inputs[@]}" 2>/dev/null
}

copy_maven_build() { # copy_maven_build PROFILES
  local list module folder
  echo 'Maven compiles all tests; this happens on first use, and after a POM or a module descriptor has changed.' >&2
  rm -rf "$TEST_BUILD" && mkdir -p "$TEST_BUILD" && echo "$ROOT" >"$TEST_BUILD/started" || return
  maven -P "$1" test-compile org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
    -Dmdep.outputFile=target/test.classpath -Dmdep.regenerateFile=true || return
  for list in "$ROOT"/{*,*/*,*/*/*}/target/test.classpath; do
    [[ $list -nt $TEST_BUILD/started ]] || continue
    module=${list#"$ROOT"/} module=${module%/target/*}
    echo "$module" >>"$TEST_BUILD/modules"
    for folder in classes test-classes; do
      mkdir -p "$TEST_BUILD/$module/$folder" || return
      [[ ! -d $ROOT/$module/target/$folder ]] || cp -R "$ROOT/$module/target/$folder" "$TEST_BUILD/$module/" || return
    done
    copied_class_path "$module" <"$list" >"$TEST_BUILD/$module/classpath"
  done
  incremental_build --index && echo "$1" >"$TEST_BUILD/profiles"
}

# Reads Maven's class path of a module, and replaces the output of each other module with its copy.
copied_class_path() { # copied_class_path MODULE
  local entries entry module
  IFS=: read -r -a entries
  printf %s "$TEST_BUILD/$1/test-classes:$TEST_BUILD/$1/classes"
  for entry in "${entries[@]}"; do
    module=${entry#"$ROOT"/} module=${module%/target/*}
    case $entry in
      "$ROOT"/*/target/test-classes | "$ROOT"/*/target/*-tests.jar) entry=$TEST_BUILD/$module/test-classes ;;
      "$ROOT"/*/target/*) entry=$TEST_BUILD/$module/classes ;;
    esac
    printf :%s "$entry"
  done
}

incremental_build() {
  "$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$TEST_BUILD/evidence/runner/classes" \
    dev.starling.runner.IncrementalBuild "$ROOT" "$TEST_BUILD" "$@"
}

# test_class_path MODULE: prints the class path of the module's tests, after `build_tests`.
test_class_path() { cat "$TEST_BUILD/$1/classpath"; }

# junit MODULE TESTS [JVM_OPTION…]
# Runs tests after `build_tests`, with all their seeds. TESTS has the form that evidence/test describes, and a pattern that matches no
# test is a failure. TEST_TAGS may hold a JUnit tag expression, TEST_JDK another JDK, and TEST_EXTENSIONS more of the class path.
# If TEST_PACKAGE names a package, its tests run from all modules whose test classes are on the module's class path.
junit() {
  local module=$1 tests=$2 classes=$TEST_BUILD/$1/test-classes folder options launcher passed failed skipped status=0
  [[ -z ${TEST_PACKAGE:-} ]] || classes=$(test_class_path "$module" | tr : '\n' | grep '/test-classes$' | paste -s -d :)
  folder=$(mktemp -d "$WORK/junit.XXXXXX") || abort "$WORK cannot be written"
  read -r -a options < <(sed -n 's|.*<surefire.args>\(.*\)</surefire.args>|\1|p' "$ROOT/$module/pom.xml" "$ROOT/pom.xml")
  [[ $* != *--illegal-native-access=deny* ]] || read -r -a options <<<"${options[*]/--enable-native-access=*/}"
  launcher=$(test_class_path evidence/runner | tr : '\n' | grep -F /junit-platform-launcher/)
  (
    cd "$ROOT/$module" && mkdir -p target || exit
    XDG_RUNTIME_DIR=$folder/runtime "${WITH_FILE_PERMISSIONS[@]}" "${TEST_JDK:-$JAVA_HOME}/bin/java" \
      -ea -XX:+UseSerialGC "${LATE_OPTIMIZATION[@]}" "${options[@]}" "${@:3}" \
      -cp "$(test_class_path "$module"):$launcher:$TEST_BUILD/evidence/runner/classes${TEST_EXTENSIONS:+:$TEST_EXTENSIONS}" \
      dev.starling.runner.TestRun "$classes" "${TEST_PACKAGE:-}" "$tests" "${TEST_TAGS:-}" "$folder/counts" </dev/null
  ) || status=$?
  if [[ -s $folder/counts ]]; then
    read -r passed failed skipped <"$folder/counts"
    checks_passed=$((checks_passed + passed)) checks_failed=$((checks_failed + failed)) checks_skipped=$((checks_skipped + skipped))
  else
    fail "the JVM of $module exited with code $status before its tests had finished"
  fi
}

# Prints the path of a jar that starts the agent of starling-junit from the class path.
simulation_agent() {
  printf 'Premain-Class: dev.starling.internal.junit.agent.Agent\nCan-Retransform-Classes: true\n' >"$WORK/manifest" \
    && "$JAVA_HOME/bin/jar" --create --file "$WORK/agent.jar" --manifest "$WORK/manifest" && echo "$WORK/agent.jar"
}
