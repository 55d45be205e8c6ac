# shellcheck shell=bash
# How the built program behaves as a process.

run() { # run ARGUMENT…
  "${bounded[@]}" "$ROOT/starling" "$@" >"$WORK/out" 2>"$WORK/err" </dev/null
  status=$?
}

signalled() { # signalled COMMAND… -- SIGNAL…: a command whose stdin is an idle pipe, and that gets them after its first line
  "${bounded[@]}" python3 - "$ROOT/starling" "$@" >"$WORK/out" 2>"$WORK/err" <<'PY'
import signal, subprocess, sys, time
end = sys.argv.index("--")
seed = subprocess.Popen(sys.argv[1:end], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
print(seed.stdout.readline().decode(), end="")
for name in sys.argv[end + 1:]:
    seed.send_signal(getattr(signal, name))
began = time.time()
try:
    code = seed.wait(20)
except subprocess.TimeoutExpired:
    seed.kill()
    code = 124
print("ended in %.2f s" % (time.time() - began))
sys.exit(code)
PY
  status=$?
}

processes() {
  local seed=(seed --listen 127.0.0.1:0 --ephemeral --json)
  run --version
  expect '--version' is "$status" 0
  expect '--version names version, JDK and protocol' grep -q '^protocols: srp 6$' "$WORK/out"
  run --version --json
  expect '--version --json is one line' is "$(wc -l <"$WORK/out" | tr -d ' ')" 1
  signalled "${seed[@]}" -- SIGINT
  expect 'Ctrl-C ends a seed with 130' is "$status" 130
  expect 'the first line of a seed says where it listens' out_has '{"event":"listening","address":"127.0.0.1","port":'
  signalled "${seed[@]}" -- SIGTERM
  expect 'SIGTERM ends a seed with 143' is "$status" 143
  signalled "${seed[@]}" -- SIGINT SIGINT
  expect 'Ctrl-C twice ends it with 130' is "$status" 130
  signalled simulate srp --peers 8 --seeds 10000 --messages 1 --json -- SIGINT
  expect 'Ctrl-C ends a simulation with 130' is "$status" 130
  signalled testbed --peers 3 --json -- SIGINT
  expect 'Ctrl-C ends a testbed that starts or runs with 130' is "$status" 130
  yes 03050b11 | "${bounded[@]}" "$ROOT/starling" inspect --srp - 2>"$WORK/err" | head -n 1 >"$WORK/out"
  status=${PIPESTATUS[1]}
  expect 'a reader that goes away ends it quietly' is "$status,$(wc -c <"$WORK/err" | tr -d ' ')" 0,0
  "${bounded[@]}" "$ROOT/starling" --version >&- 2>"$WORK/err"
  status=$?
  expect 'a closed stdout is no error' is "$status,$(wc -c <"$WORK/err" | tr -d ' ')" 0,0
  if [[ -e /dev/full ]]; then
    "${bounded[@]}" "$ROOT/starling" --version >/dev/full 2>"$WORK/err"
    status=$?
    expect 'a full disk behind stdout is one' is "$status" 1
    expect 'and says so' err_has 'cannot write the output'
  else
    skip 'a full disk behind stdout' 'no /dev/full here'
  fi
  "${bounded[@]}" env -u LANG LC_ALL=C "$ROOT/starling" 'grüße' >"$WORK/out" 2>"$WORK/err"
  expect 'arguments are UTF-8 without a locale' err_has '"grüße"'
  "${bounded[@]}" env -u LC_ALL LANG=xx_XX.UTF-8 "$ROOT/starling" 'grüße' >"$WORK/out" 2>"$WORK/err"
  expect 'and with one that is not installed' err_has '"grüße"'
}

completion() {
  "${bounded[@]}" "$ROOT/starling" completion bash >"$WORK/completion" 2>"$WORK/err"
  expect 'bash reads the completion script' bash -n "$WORK/completion"
  bash -c '
    source "$1"
    offers() { # offers WORD…: what is offered for the last
      COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE="$*" COMP_POINT=${#COMP_LINE} COMPREPLY=()
      local function
      function=$(complete -p starling | sed -E "s/.*-F ([^ ]+).*/\1/")
      "$function" starling "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[COMP_CWORD - 1]}" 2>/dev/null
      printf "%s\n" "${COMPREPLY[@]}"
    }
    echo "commands:" $(offers starling s)
    echo "options:" $(offers starling publish --cl)
    echo "values:" $(offers starling completion z)
  ' _ "$WORK/completion" >"$WORK/out" 2>"$WORK/err"
  expect 'commands are completed' grep -q '^commands:.*send.*subscribe.*seed' "$WORK/out"
  expect 'options are completed' grep -q '^options:.*--cluster' "$WORK/out"
  expect 'values are completed' grep -qi '^values:.*zsh' "$WORK/out"
  "${bounded[@]}" "$ROOT/starling" completion zsh >"$WORK/completion" 2>"$WORK/err"
  install_in_ci zsh
  if type -P zsh >/dev/null; then
    expect 'zsh reads the completion script' zsh -n "$WORK/completion"
  else
    skip 'zsh reads the completion script' 'no zsh here'
  fi
}

fast() { # fast LIMIT_MS ARGUMENT…: best and median of 20 starts
  local limit=$1
  shift
  "${bounded[@]}" python3 - "$limit" "$ROOT/starling" "$@" >"$WORK/out" 2>&1 <<'PY'
import resource, subprocess, sys, time
limit, command = int(sys.argv[1]), sys.argv[2:]
walls = []
began = resource.getrusage(resource.RUSAGE_CHILDREN)
for _ in range(20):
    start = time.perf_counter()
    subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, stdin=subprocess.DEVNULL)
    walls.append((time.perf_counter() - start) * 1000)
ended = resource.getrusage(resource.RUSAGE_CHILDREN)
cpu = (ended.ru_utime + ended.ru_stime - began.ru_utime - began.ru_stime) / 20 * 1000
walls.sort()
print("best %.0f ms, median %.0f ms, CPU %.0f ms" % (walls[0], walls[10], cpu))
sys.exit(walls[0] > limit)
PY
  status=$?
  expect "starling $*: $(cat "$WORK/out") (limit $limit ms)" is "$status" 0
}

# The JVM silently ignores an AOT cache that does not fit, and then starts twice as slowly.
recorded_classes() {
  local name
  for name in --version --help 'simulate -V' 'testbed -V' 'ping -V' 'perf -V' 'get -V' 'torrent get -V'; do
    # shellcheck disable=SC2086 # several words
    STARLING_JAVA_OPTS=-Xlog:class+load:stdout "$ROOT/starling" $name >"$WORK/out" 2>"$WORK/err" </dev/null
    expect "starling $name takes its classes from an AOT cache" out_has 'cli.Starling source: shared objects file'
  done
}

# Classes from outside the AOT cache make a start slow. Unlike a time, their number is the same on a busy machine.
loads_little() { # loads_little ARGUMENT…
  local others
  STARLING_JAVA_OPTS=-Xlog:class+load:stdout "$ROOT/starling" "$@" >"$WORK/out" 2>"$WORK/err" </dev/null
  expect "starling $* starts" out_has 'cli.Starling source: '
  others=$(grep ' source: ' "$WORK/out" | grep -vc 'source: shared objects file')
  expect "starling $* loads $others classes from outside the AOT cache (limit 100)" test "$others" -le 100
}

# The JVM silently ignores a compiler hint for a class or method that was renamed.
hints_fit() {
  local hint class method hints
  hints=$(grep -oE "inline,dev.*" "$ROOT/launcher/jvm/simulation.args") || return 1
  while IFS= read -r hint; do
    class=${hint#inline,} method=${hint##*::}
    class=${class%::*}
    # As for the JVM, a star reaches into the packages below.
    [[ -n $(find "$ROOT"/{*,*/*}/target/classes -path "*/${class//.//}.class" -exec grep -la "$method" {} +) ]] || return 1
  done <<<"$hints"
}

profiles_start() {
  local file
  for file in "$ROOT"/launcher/jvm/*.args; do
    "$JAVA" "@$file" -version >"$WORK/out" 2>"$WORK/err" && ! grep -qi 'warning\|error' "$WORK/out" "$WORK/err" || return 1
  done
}

real_checks() {
  need_debian python3
  ensure_build --train
  recorded_classes
  expect 'the JVM accepts the options of every profile' profiles_start
  expect 'hints for the compiler name existing classes' hints_fit
  processes
  completion
  loads_little --version
  loads_little inspect --srp 03050b11
  loads_little --help
}

start_times() {
  need_debian python3
  ensure_build --train
  fast 250 --version
  fast 500 inspect --srp 03050b11
  fast 500 --help
}
