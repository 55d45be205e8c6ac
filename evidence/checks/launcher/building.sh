# shellcheck shell=bash
# When and how the launcher builds a checkout.

no_maven() {
  new_box
  new_jdk "$box/usr/lib/jvm/jdk-25" 25.0.3
  in_box "$tree/starling" --version
  expect 'without Maven: exit code 1' is "$status" 1
  expect 'without Maven: says so' err_has 'Maven (mvn) was not found'
  expect 'without Maven: says what to do' err_has 'MAVEN_HOME'
  new_maven "$box/opt/apache-maven-3.9/bin/mvn"
  in_box "$tree/starling" x
  expect 'a Maven in a usual folder is found' is "$status,$(count builds)" 0,1
  rm -rf "$tree/apps/target"
  new_maven "$box/my maven/bin/mvn"
  rm -rf "$box/opt"
  in_box MAVEN_HOME="$box/my maven" "$tree/starling" x
  expect 'MAVEN_HOME is used' is "$status,$(count builds)" 0,2
  rm -rf "$box/my maven"
  in_box "$tree/starling" x
  expect 'once built, Maven is not needed' is "$status" 0
}

when_it_builds() {
  ready_box
  in_box "$tree/starling" publish 'two words' '' '*' --file "it's"
  expect 'the first start builds' is "$status,$(count builds)" 0,1
  expect 'the build is announced on stderr' err_has 'starling: building'
  expect 'nothing of the build is on stdout' is "$(head -n 1 "$WORK/out")" "home=$box/usr/lib/jvm/jdk-25"
  expect 'Maven runs on the JDK that was found' grep -q "^build by $box/usr/lib/jvm/jdk-25 " "$box/builds"
  expect 'arguments arrive as they are' is "$(tail -n 6 "$WORK/out" | tr '\n' ' ')" \
    "argument=<publish> argument=<two words> argument=<> argument=<*> argument=<--file> argument=<it's> "
  expect 'all jars are on the class path' out_has "argument=<$tree/apps/target/starling/lib/one.jar:$tree/apps/target/starling/lib/two.jar>"
  in_box "$tree/starling" x
  expect 'the second start does not build' is "$(count builds)" 1
  expect 'and is silent' err_is_empty
  change "$tree/docs/page.md"
  change "$tree/core/src/test"
  in_box "$tree/starling" x
  expect 'documents and tests do not make it build' is "$(count builds)" 1
  change "$tree/core/src/main/java/A.java"
  in_box "$tree/starling" x
  expect 'a changed source makes it build' is "$(count builds)" 2
  change "$WORK/clock"
  rm "$tree/core/src/main/java/A.java"
  in_box "$tree/starling" x
  expect 'a removed source makes it build' is "$(count builds)" 3
  change "$tree/apps/pom.xml"
  in_box STARLING_NO_BUILD=1 "$tree/starling" x
  expect 'STARLING_NO_BUILD runs what is there' is "$status,$(count builds)" 0,3
  in_box "$tree/starling" x
  expect 'a changed pom makes it build' is "$(count builds)" 4
  rm -rf "$tree/apps/target"
  in_box STARLING_NO_BUILD=1 "$tree/starling" x
  expect 'STARLING_NO_BUILD without a build is refused' is "$status,$(count builds)" 1,4
  in_box MAVEN_OPTS=-XX:+UseG1GC "$tree/starling" x
  expect "Maven keeps the user's collector and gets no second one" is "$(tail -n 1 "$box/builds" | grep -o 'Use[A-Za-z0-9]*GC')" UseG1GC
}

failing_build() {
  ready_box
  touch "$box/broken"
  in_box "$tree/starling" --version
  expect 'a failing build: exit code 1' is "$status" 1
  expect 'a failing build: shows the error' err_has 'this is what is wrong'
  expect 'a failing build: names the log' err_has "$tree/apps/target/starling-build.log"
  expect 'a failing build: the log is there' test -s "$tree/apps/target/starling-build.log"
  expect 'a failing build: the program is not started' out_is_empty
  rm "$box/broken"
  in_box "$tree/starling" x
  expect 'the next start builds again' is "$status,$(count builds)" 0,2
  touch "$box/broken"
  change "$tree/pom.xml"
  in_box "$tree/starling" x
  expect 'what was built before the sources broke is not run' is "$status" 1
  in_box STARLING_NO_BUILD=1 "$tree/starling" x
  expect 'but STARLING_NO_BUILD still runs it' is "$status" 0
  ready_box
  mkdir -p "$tree/apps/target"
  local bounded=("${WITH_FILE_PERMISSIONS[@]}" "${bounded[@]}")
  chmod a-w "$tree/apps/target"
  if "${WITH_FILE_PERMISSIONS[@]}" test ! -w "$tree/apps/target"; then
    in_box "$tree/starling" x
    expect 'a folder that cannot be written is named' err_has "cannot write to $tree/apps/target"
  else
    skip 'a folder that cannot be written is named' 'root can write everywhere'
  fi
  chmod u+w "$tree/apps/target"
}

start_long_build() { # start_long_build flock|perl
  ready_box
  [[ $1 == flock ]] || rm -f "$box/bin/flock"
  touch "$box/hold-build"
  start_in_box ''
  eventually test -e "$box/builds"
}

edit_during_build() {
  start_long_build flock
  expect 'a running build shows its progress' eventually err_has 'module 1 of 2: Starling Core'
  touch "$WORK/clock"
  eventually bash -c 'touch "$1" && [[ $1 -nt $2 ]]' _ "$tree/core/src/main/java/A.java" "$WORK/clock"
  rm "$box/hold-build"
  await_exit
  in_box "$tree/starling" x
  expect 'a source that changed during a build is built by the next start' is "$status,$(count builds)" 0,2
}

simultaneous_starts() { # simultaneous_starts flock|perl
  local name="five first starts at once, locking with $1" i pids failures=0 waiting=0
  start_long_build "$1"
  pids=("$pid")
  for i in 1 2 3 4; do
    start_in_box "$i"
    pids+=("$pid")
  done
  for i in 1 2 3 4; do
    eventually grep -q 'waiting for the build' "$WORK/err$i" && waiting=$((waiting + 1))
  done
  rm "$box/hold-build"
  for pid in "${pids[@]}"; do
    await_exit
    ((status == 0)) || failures=$((failures + 1))
  done
  expect "$name: all run" is "$failures" 0
  expect "$name: there is one build" is "$(count builds)" 1
  expect "$name: the others report that they wait" is "$waiting" 4
}

interrupted() { # interrupted flock|perl SIGNAL EXIT_CODE launcher|group
  local name="SIG$2 to the $4 during a build, locking with $1"
  start_long_build "$1"
  if [[ $4 == group ]]; then kill "-$2" -- "-$pid"; else kill "-$2" "$pid"; fi
  await_exit
  expect "$name: exit code $3" is "$status" "$3"
  expect "$name: the program is not started" out_is_empty
  expect "$name: the build has ended too" eventually has_ended "-$pid"
  rm "$box/hold-build"
  in_box "$tree/starling" x
  expect "$name: the next start builds" is "$status,$(count builds)" 0,2
}

killed() { # killed flock|perl
  local name="SIGKILL during a build, locking with $1"
  start_long_build "$1"
  kill -KILL "$pid"
  await_exit
  start_in_box ''
  expect "$name: the next start waits for the orphaned Maven" eventually err_has 'waiting for the build'
  rm "$box/hold-build"
  await_exit
  expect "$name: and then uses its result" is "$status,$(count builds)" 0,1

  start_long_build "$1"
  kill -KILL -- "-$pid"
  await_exit
  rm "$box/hold-build"
  in_box "$tree/starling" x
  expect "$name: if Maven was killed too, the next start builds again" is "$status,$(count builds)" 0,2
}

building_checks() {
  local tool
  no_maven
  when_it_builds
  failing_build
  edit_during_build
  for tool in flock perl; do
    simultaneous_starts "$tool"
    interrupted "$tool" INT 130 group
    killed "$tool"
  done
  interrupted flock INT 130 launcher
  interrupted flock TERM 143 launcher
}
