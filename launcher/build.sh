# shellcheck shell=bash
# Builds a checkout with Maven. This build only compiles: it runs no tests and no linters, and it makes no packages.

. "$root/launcher/lock.sh"

readonly log=$root/apps/target/starling-build.log

find_maven() {
  for maven in "${MAVEN_HOME:-}/bin/mvn" "${M2_HOME:-}/bin/mvn"; do
    [[ $maven != /bin/mvn && -x $maven ]] && return
  done
  maven=$(type -P mvn) && return
  for maven in "${HOME:-/nonexistent}"/.sdkman/candidates/maven/current/bin/mvn \
    /opt/*maven*/bin/mvn /usr/share/maven/bin/mvn /usr/local/bin/mvn /opt/homebrew/bin/mvn; do
    [[ -x $maven ]] && return
  done
  fail 'the program must be built first, but Maven (mvn) was not found.' \
    'Install Maven 3.8 or newer with your package manager or from https://maven.apache.org/download.cgi.' \
    'Then add its bin folder to the PATH, or set MAVEN_HOME.'
}

# Maven inherits the descriptor, so the lock lasts as long as the build even if the launcher is killed.
lock_build() {
  { mkdir -p "$app" && [[ -w $app ]] && exec 9>"$app/lock"; } 2>/dev/null \
    || fail "the program must be built first, but the launcher cannot write to $app." 'Make that folder writable.'
  can_lock || fail 'the program must be built first, but neither flock nor perl was found.' 'Install one of them.'
  try_lock 9 && return
  report 'waiting for the build that another command has started'
  wait_for_lock 9
}

# Follows Maven's log until Maven ends. A terminal gets one updating line; a file or a pipe gets one line per step.
show_progress() {
  local line step='reading the project' shown='' modules=0 downloads=0
  local -r module_line='Building ([Ss]tarling.*) [0-9][^ ]* +\[[0-9]+/([0-9]+)\]'
  while kill -0 "$builder" 2>/dev/null; do
    while IFS= read -r line; do
      [[ $line =~ $module_line ]] && step="module $((++modules)) of ${BASH_REMATCH[2]}: ${BASH_REMATCH[1]}"
      [[ $line == *'Downloaded from '* ]] && downloads=$((downloads + 1))
    done
    line=$step
    ((downloads < 20)) || line+=", $((downloads / 20 * 20)) files downloaded"
    if [[ -t 2 ]]; then
      printf '\r\033[Kstarling: %s (%d s)' "$line" "$((SECONDS - began))" >&2
    elif [[ $line != "$shown" ]]; then
      report "$line"
    fi
    shown=$line
    sleep 0.1
  done <"$log"
  [[ ! -t 2 ]] || printf '\r\033[K' >&2
}

show_errors() {
  local errors
  # Maven prints each compiler error twice.
  errors=$(grep -E '\.java:\[|Failed to execute|Could not|cannot|No space' "$log" | awk '!seen[$0]++ && ++count <= 12')
  printf '%s\n' "${errors:-$(tail -n 12 "$log")}" >&2
}

# A background process of a script ignores Ctrl-C, so the launcher ends Maven itself.
abort_build() { # abort_build EXIT_CODE
  trap - INT TERM HUP
  [[ -z $builder ]] || { kill "$builder" && wait "$builder"; } 2>/dev/null
  printf '\n' >&2
  exit "$1"
}

# javac runs inside Maven's JVM, which is fastest with the serial collector. The JVM refuses two collectors.
run_maven() {
  local collector=-XX:+UseSerialGC
  [[ "${MAVEN_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" == *-XX:+Use*GC* ]] && collector=
  # .mvn/jvm.config turns off the lines that name each module, which `show_progress` reads.
  local progress=-Dorg.slf4j.simpleLogger.log.org.apache.maven.cli.event.ExecutionEventLogger=info
  JAVA_HOME=$jdk MAVEN_OPTS="$collector $progress ${MAVEN_OPTS:-}" \
    exec "$maven" -B -f "$root/pom.xml" -pl apps -am -Dstarling.testCompile.skip=true package
}

build() {
  local maven builder='' began=$SECONDS status
  find_maven
  lock_build
  # Another command may have finished the build while this one waited.
  if build_is_stale; then
    trap 'abort_build 129' HUP
    trap 'abort_build 130' INT
    trap 'abort_build 143' TERM
    report 'building; this happens on first use and after the sources change'
    : >"$log"
    run_maven >"$log" 2>&1 </dev/null &
    builder=$!
    show_progress
    wait "$builder"
    status=$?
    builder=
    if ((status != 0)) || [[ ! -e $stamp ]]; then
      show_errors
      fail 'the build failed.' "Fix the errors above. The whole log is in $log"
    fi
    trap - INT TERM HUP
    report "built in $((SECONDS - began)) s"
  fi
  exec 9>&-
}
