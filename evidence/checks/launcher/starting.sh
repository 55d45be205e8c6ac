# shellcheck shell=bash
# How the launcher finds a JDK and its own folder, and which options it gives the JVM.

no_jdk() {
  new_box
  new_maven "$box/bin/mvn"
  in_box "$tree/starling" --version
  expect 'without a JDK: exit code 1' is "$status" 1
  expect 'without a JDK: says what is needed' err_has 'needs a JDK 25 or newer'
  expect 'without a JDK: says what to do' err_has 'set JAVA_HOME'
  expect 'without a JDK: nothing on stdout' out_is_empty
  expect 'without a JDK: no build' is "$(count builds)" 0

  new_jdk "$box/usr/lib/jvm/java-17" 17.0.15
  new_jdk "$box/opt/java-8" 1.8.0_402
  new_jdk "$box/opt/jre-25" 25.0.1
  rm "$box/opt/jre-25/bin/javac"
  in_box "JAVA_HOME=$box/usr/lib/jvm/java-17" "$tree/starling" --version
  expect 'with older JDKs only: exit code 1' is "$status" 1
  expect 'with older JDKs only: names them' err_has "$box/usr/lib/jvm/java-17 (17.0.15)"
  expect 'with a JRE only: says what it lacks' err_has "$box/opt/jre-25 (25.0.1, no compiler)"
}

which_jdk() {
  ready_box
  new_jdk "$box/usr/lib/jvm/a-17" 17.0.15
  in_box "$tree/starling" x
  expect 'a JDK in a usual folder is found behind an older one' out_has "home=$box/usr/lib/jvm/jdk-25"
  new_jdk "$box/mine" 26-ea
  in_box "JAVA_HOME=$box/mine/" "$tree/starling" x
  expect 'JAVA_HOME is preferred' out_has "home=$box/mine"
  in_box "JAVA_HOME=$box/usr/lib/jvm/a-17" "$tree/starling" x
  expect 'a JAVA_HOME that is too old is passed over' out_has "home=$box/usr/lib/jvm/jdk-25"
  new_jdk "$box/elsewhere" 25
  mkdir -p "$box/etc"
  ln -s "$box/elsewhere/bin/java" "$box/etc/java"
  ln -s ../etc/java "$box/bin/java"
  in_box "$tree/starling" x
  expect 'the java of the PATH is found through links' out_has "home=$box/elsewhere"
  local place
  for place in home/.sdkman/candidates/java/25.0.3-tem home/.jdks/temurin-25 Library/Java/JavaVirtualMachines/t/Contents/Home; do
    ready_box
    mv "$box/usr/lib/jvm/jdk-25" "$box/gone"
    new_jdk "$box/$place" 25.0.3
    in_box "$tree/starling" x
    expect "a JDK in $place is found" out_has "home=$box/$place"
  done
}

from_anywhere() {
  ready_box
  in_box "$tree/starling" x
  mkdir -p "$box/links/deep" "$box/here"
  ln -s "../../a tree/starling" "$box/links/deep/one"
  ln -s deep/one "$box/links/two"
  ln -s "$box/links/two" "$box/bin/starling"
  (cd "$box/here" && in_box "$box/links/two" x)
  expect 'through a link to a relative link, from another folder' out_has "$tree/apps/target/starling/lib/one.jar"
  (cd "$box/here" && in_box starling x)
  expect 'by its name on the PATH' out_has "$tree/apps/target/starling/lib/one.jar"
  (cd "$tree" && in_box ./starling x)
  expect 'from its own folder' out_has "$tree/apps/target/starling/lib/one.jar"
  (cd "$tree/protocols" && in_box ../starling x)
  expect 'from a folder below' out_has 'starling/lib/one.jar'
  (cd "$tree" && in_box bash starling x)
  expect 'as an argument of bash' out_has "$tree/apps/target/starling/lib/one.jar"
  (cd "$tree" && in_box /bin/sh starling x)
  expect 'as an argument of sh' out_has "$tree/apps/target/starling/lib/one.jar"
  (cd "$tree" && in_box CDPATH=/ ./starling x)
  expect 'with CDPATH set' is "$(head -n 1 "$WORK/out")" "home=$box/usr/lib/jvm/jdk-25"
  expect 'none of these built again' is "$(count builds)" 1
}

jvm_options() {
  ready_box
  in_box "$tree/starling" publish
  expect 'short commands: C1 only' out_has '-XX:TieredStopAtLevel=1'
  in_box "$tree/starling" seed
  expect 'a seed uses the optimizing compiler' out_lacks 'TieredStopAtLevel'
  expect 'a seed uses the serial collector' out_has '-XX:+UseSerialGC'
  in_box "$tree/starling" host
  expect 'a host exits when it runs out of memory' out_has '-XX:+ExitOnOutOfMemoryError'
  in_box "$tree/starling" bench srp
  expect 'benchmarks use the optimizing compiler' out_lacks 'TieredStopAtLevel'
  in_box "$tree/starling" --json --color never testbed
  expect 'the testbed uses the default collector' out_lacks 'SerialGC'
  in_box 'STARLING_JAVA_OPTS=-Xmx99m' "$tree/starling" x
  expect 'STARLING_JAVA_OPTS is passed to the JVM' out_has 'argument=<-Xmx99m>'
  (cd "$tree" && in_box 'STARLING_JAVA_OPTS=-Da=1 *' ./starling x)
  expect 'STARLING_JAVA_OPTS is split at spaces but not expanded' out_has 'argument=<*>'
  in_box LANG=C "$tree/starling" x
  expect 'without a locale, arguments are UTF-8' out_has 'locale=C.UTF-8'
  in_box LANGUAGE=de "$tree/starling" x
  expect 'system errors are not translated' out_has 'languages=C:de'
  # A machine with one locale; glibc falls back to ASCII for all others.
  printf '#!/usr/bin/env bash\n[[ ${LC_ALL:-$LANG} == de_DE.ISO-8859-1 ]] && echo ISO-8859-1 || echo ANSI_X3.4-1968\n' >"$box/bin/locale"
  chmod +x "$box/bin/locale"
  in_box LANG=de_DE.ISO-8859-1 "$tree/starling" x
  expect 'a locale that is installed stays' out_lacks 'locale=C.UTF-8'
  in_box LANG=en_US.UTF-8 "$tree/starling" x
  expect 'a locale that is not installed becomes UTF-8' out_has 'locale=C.UTF-8'
}

# shellcheck disable=SC2154 # select_profile sets these variables.
profile_of() (
  . "$ROOT/launcher/profiles.sh"
  select_profile "$@"
  echo "$cache $jars $argument_files"
)

# A misspelled name in a rarely used profile would otherwise fail only for the user of that command.
argument_files_exist() {
  local name
  for name in $(sed -nE "s/.*use [a-z]+ (host|standard|cluster)([a-z -]*).*/\2/p; s/.*argument_files\+='([a-z -]*)'.*/\1/p" "$ROOT/launcher/profiles.sh"); do
    [[ -r $ROOT/launcher/jvm/$name.args ]] || { echo "launcher/jvm/$name.args is missing"; return 1; }
  done
  [[ -n ${name:-} ]]
}

starting_checks() {
  no_jdk
  which_jdk
  from_anywhere
  jvm_options
  check 'receive has the profile of get' test "$(profile_of receive 7-a-b)" = "$(profile_of get 7-a-b)"
  check 'every argument file that a profile names exists' argument_files_exist
}
