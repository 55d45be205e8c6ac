# shellcheck shell=bash
# How AOT caches are trained and chosen, in a checkout and in an installed copy.

with_training() { in_box STARLING_NO_TRAINING= "$@"; }
has_cache() { compgen -G "${2:-$app/aot}/*$1.aot" >/dev/null; }
uses_cache() { grep -q "^argument=<-XX:AOTCache=.*-$1.aot>" "$WORK/out"; }

# Succeeds once no trainer holds a lock, so that the next check does not race with it.
trainers_are_idle() {
  local lock
  for lock in "${1:-$app/aot}"/*lock; do
    perl -MFcntl=:flock -e 'flock(STDIN, LOCK_EX | LOCK_NB) or exit 1' <"$lock" || return 1
  done
}
trained() { eventually has_cache "$@" && eventually trainers_are_idle "${2:-}"; }

background_training() {
  ready_box
  touch "$box/hold-training"
  with_training "$tree/starling" testbed
  expect 'the first command does not wait for a cache' is "$status" 0
  expect 'it runs the jars as Maven built them' out_has "$app/lib/one.jar"
  eventually test -e "$box/trainings"
  in_box "$tree/starling" --version
  expect 'a cache that is still being written is not used' out_lacks 'AOTCache='
  rm "$box/hold-training"
  expect 'the first command has the smallest cache trained' trained texts
  expect 'and no other' is "$(count trainings)" 1
  with_training "$tree/starling" --version
  expect 'the next start uses that cache' uses_cache texts
  expect 'and the prelinked jars' out_has "$app/prelinked/one.jar"
  expect 'and prints nothing about it' err_is_empty

  touch "$box/hold-training"
  local i pids=()
  for i in 1 2 3 4 5; do
    start_in_box "$i" STARLING_NO_TRAINING=
    pids+=("$pid")
  done
  for pid in "${pids[@]}"; do await_exit; done
  rm "$box/hold-training"
  expect 'five commands at once: their cache is trained' trained general
  expect 'five commands at once: it is trained once' is "$(count trainings),$(count prelinks)" 2,1

  change "$tree/core/src/main/java/A.java"
  with_training "$tree/starling" --version
  expect 'a new build does not use the old cache' out_lacks 'AOTCache='
  expect 'a new build does not use the old prelinked jars' out_lacks "$app/prelinked/"
  trained "$(<"$app/built")-jdk-25.0.3-texts"
  expect 'the caches of the old build are removed' test -z "$(compgen -G "$app/aot/*-general.aot")"

  echo 'another-build' >"$app/built"
  in_box STARLING_NO_BUILD=1 "$tree/starling" --version
  expect 'after a build by Maven alone, the old prelinked jars are not used either' out_has "$app/lib/one.jar"
}

inherited_pipe() {
  ready_box
  touch "$box/hold-training"
  # shellcheck disable=SC2016 # The inner shell expands it.
  with_training bash -c '"$1" x 3>&1 2>&1 | cat' _ "$tree/starling"
  expect 'the trainer does not keep the pipes of its command open' is "$status" 0
  rm "$box/hold-training"
  trained texts
}

interrupted_training() {
  ready_box
  touch "$box/hold-training"
  with_training "$tree/starling" --version
  eventually test -s "$box/trainings"
  kill -KILL "$(<"$box/trainings")"
  rm "$box/hold-training"
  eventually trainers_are_idle
  with_training "$tree/starling" --version
  expect 'a killed training leaves no cache' out_lacks 'AOTCache='
  expect 'and the next start trains again' trained texts
}

failed_training() {
  ready_box
  touch "$box/cannot-train"
  in_box STARLING_RECORD=1 "$tree/starling" x
  expect 'a failed training does not fail the command' is "$status" 0
  expect 'it is reported' err_has "the AOT cache 'general' could not be trained"
  expect 'its output is kept' grep -q 'no space for the cache' "$app"/aot/*-general.aot.failed
  expect 'no cache is used' out_lacks 'AOTCache='
  with_training bash -x "$tree/starling" x
  expect 'it is not retried in the background' test -z "$(grep 'launcher/train' "$WORK/err")"
  rm "$box/cannot-train"
  in_box STARLING_RECORD=1 "$tree/starling" x
  expect 'STARLING_RECORD retries it' uses_cache general
}

choice_of_cache() {
  local cache command
  ready_box
  in_box STARLING_RECORD=1 "$tree/starling" x
  while read -r cache command; do
    # shellcheck disable=SC2086 # several words
    in_box "$tree/starling" $command
    expect "starling $command uses the cache '$cache'" uses_cache "$cache"
  done <<'COMMANDS'
general publish
texts --version
texts publish --help
short --color never ping /ip4/127.0.0.1/tcp/1
short ping /ip4/127.0.0.1/udp/1/quic-v1
streams ping /ip4/127.0.0.1/tcp/1/ws
streams perf
files torrent get
files ipfs get
short get
COMMANDS
}

installed_copy() {
  ready_box
  local place="$box/usr/lib/starling" caches=$box/home/.cache/starling
  mkdir -p "$place/lib"
  cp -Rp "$tree/starling" "$tree/launcher" "$place/"
  : >"$place/lib/starling-apps-1.2.jar"
  rm "$box/usr/lib/jvm/jdk-25/bin/javac"
  with_training bash -x "$place/starling" x
  expect 'installed: a runtime is enough, and nothing is built' is "$status,$(count builds)" 0,0
  expect 'installed: it uses its own jars' out_has "$place/lib/starling-apps-1.2.jar"
  expect 'installed: a script does not wait for a cache' out_lacks 'AOTCache='
  expect 'installed: a script starts no trainer' test -z "$(grep 'launcher/train' "$WORK/err")"
  with_training "$(python3 -c 'import sys; print(sys.executable)')" -c 'import pty, sys; pty.spawn(sys.argv[1:])' "$place/starling" get
  expect 'installed: a command on a terminal has its cache trained in the background' trained short "$caches"
  in_box STARLING_RECORD=1 "$place/starling" x
  expect "installed: caches are in the user's cache folder" out_has "=$caches/1.2-jdk-25.0.3-general.aot>"
  in_box "$place/starling" x
  expect 'installed: later starts use the cache' out_has 'AOTCache='
  printf 0123456789abcdef >"$place/lib/checksum"
  in_box "$place/starling" x
  expect 'installed: another build of the same version does not use it' out_lacks 'AOTCache='
  in_box STARLING_RECORD=1 "$place/starling" x
  expect 'installed: that build trains its own' out_has "=$caches/1.2-0123456789ab-jdk-25.0.3-general.aot>"
  rm "$place/lib/checksum"
  touch "$box/cannot-train"
  in_box STARLING_RECORD=1 XDG_CACHE_HOME="$box/other" "$place/starling" x
  expect 'installed: a failed training does not fail the command' is "$status" 0
  expect 'installed: the failure is recorded' test -e "$box/other/starling/1.2-jdk-25.0.3-general.aot.failed"
  new_jdk "$place/runtime" 25.0.9
  in_box "$place/starling" x
  expect 'installed: its own runtime is preferred' out_has "home=$place/runtime"
  expect 'installed: nothing is written to its folder' is "$(cd "$place" && echo *)" 'launcher lib runtime starling'
  cp "$tree/starling" "$box/home/starling"
  in_box "$box/home/starling" x
  expect 'a copy of the start script alone: exit code 1' is "$status" 1
  expect 'a copy of the start script alone: says what to do' err_has 'Link to the launcher'
}

training_checks() {
  need_debian python3 perl
  background_training
  inherited_pipe
  interrupted_training
  failed_training
  choice_of_cache
  installed_copy
}
