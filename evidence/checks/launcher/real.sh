# Sourced by run: what the built program does as a process.

# ---- the built program

run() { # run ARGUMENT…
  "${bounded[@]}" "$root/starling" "$@" >"$work/out" 2>"$work/err" </dev/null
  status=$?
}

signalled() { # signalled COMMAND… -- SIGNAL…: a command that gets them after its first line
  "${bounded[@]}" python3 - "$root/starling" "$@" >"$work/out" 2>"$work/err" <<'PY'
import signal, subprocess, sys, time
end = sys.argv.index("--")
seed = subprocess.Popen(sys.argv[1:end], stdout=subprocess.PIPE)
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
  local seed=(seed --listen 127.0.0.1:0 --json)
  run --version
  check '--version' is "$status" 0
  check '--version names version, JDK and protocol' grep -q '^protocols: srp 6$' "$work/out"
  run --version --json
  check '--version --json is one line' is "$(wc -l <"$work/out" | tr -d ' ')" 1
  signalled "${seed[@]}" -- SIGINT
  check 'Ctrl-C ends a seed with 130' is "$status" 130
  check 'the first line of a seed says where it listens' out_has '{"event":"listening","address":"127.0.0.1","port":'
  signalled "${seed[@]}" -- SIGTERM
  check 'SIGTERM ends a seed with 143' is "$status" 143
  signalled "${seed[@]}" -- SIGINT SIGINT
  check 'Ctrl-C twice ends it with 130' is "$status" 130
  signalled simulate srp --peers 8 --seeds 10000 --messages 1 --json -- SIGINT
  check 'Ctrl-C ends a simulation with 130' is "$status" 130
  signalled testbed --peers 3 --json -- SIGINT
  check 'Ctrl-C ends a testbed that starts or runs with 130' is "$status" 130
  yes 03050b11 | "${bounded[@]}" "$root/starling" inspect --srp - 2>"$work/err" | head -n 1 >"$work/out"
  status=${PIPESTATUS[1]}
  check 'a reader that goes away ends it quietly' is "$status,$(wc -c <"$work/err" | tr -d ' ')" 0,0
  "${bounded[@]}" "$root/starling" --version >&- 2>"$work/err"
  status=$?
  check 'a closed stdout is no error' is "$status,$(wc -c <"$work/err" | tr -d ' ')" 0,0
  if [[ -e /dev/full ]]; then
    "${bounded[@]}" "$root/starling" --version >/dev/full 2>"$work/err"
    status=$?
    check 'a full disk behind stdout is one' is "$status" 1
    check 'and says so' err_has 'cannot write the output'
  else
    skip 'a full disk behind stdout' 'no /dev/full here'
  fi
  "${bounded[@]}" env -u LANG LC_ALL=C "$root/starling" 'grüße' >"$work/out" 2>"$work/err"
  check 'arguments are UTF-8 without a locale' err_has '"grüße"'
  "${bounded[@]}" env -u LC_ALL LANG=xx_XX.UTF-8 "$root/starling" 'grüße' >"$work/out" 2>"$work/err"
  check 'and with one that is not installed' err_has '"grüße"'
}

completion() {
  "${bounded[@]}" "$root/starling" completion bash >"$work/completion" 2>"$work/err"
  check 'bash reads the completion script' bash -n "$work/completion"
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
  ' _ "$work/completion" >"$work/out" 2>"$work/err"
  check 'commands are completed' grep -q '^commands:.*seed.*subscribe' "$work/out"
  check 'options are completed' grep -q '^options:.*--cluster' "$work/out"
  check 'values are completed' grep -qi '^values:.*zsh' "$work/out"
  "${bounded[@]}" "$root/starling" completion zsh >"$work/completion" 2>"$work/err"
  if type -P zsh >/dev/null; then
    check 'zsh reads the completion script' zsh -n "$work/completion"
  else
    skip 'zsh reads the completion script' 'no zsh here'
  fi
}

fast() { # fast LIMIT_MS ARGUMENT…: best and median of 20 starts
  local limit=$1
  shift
  "${bounded[@]}" python3 - "$limit" "$root/starling" "$@" >"$work/out" 2>&1 <<'PY'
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
  check "starling $*: $(cat "$work/out") (limit $limit ms)" is "$status" 0
}

# The JVM says nothing of a recording that it refuses, and starts twice as slowly.
recorded_classes() {
  local name
  for name in --version --help 'simulate -V' 'testbed -V' 'ping -V' 'perf -V' 'get -V' 'torrent get -V'; do
    # shellcheck disable=SC2086 # several words
    STARLING_JAVA_OPTS=-Xlog:class+load:stdout "$root/starling" $name >"$work/out" 2>"$work/err" </dev/null
    check "starling $name takes its classes from the recording" out_has 'cli.Starling source: shared objects file'
  done
}

# Classes from outside the recording are what makes a start slow, and their number is the same on a busy machine.
loads_little() { # loads_little ARGUMENT…
  local others
  STARLING_JAVA_OPTS=-Xlog:class+load:stdout "$root/starling" "$@" >"$work/out" 2>"$work/err" </dev/null
  check "starling $* starts" out_has 'cli.Starling source: '
  others=$(grep ' source: ' "$work/out" | grep -vc 'source: shared objects file')
  check "starling $* loads $others classes that are not recorded (limit 100)" test "$others" -le 100
}

# The JVM says nothing of a hint for its compiler that names what has been renamed.
hints_fit() {
  local hint class method hints
  hints=$(grep -oE "inline,dev[^']+" "$root/starling") || return 1
  while IFS= read -r hint; do
    class=${hint#inline,} method=${hint##*::}
    class=${class%::*}
    # As for the JVM, a star reaches into the packages below.
    [[ -n $(find "$root"/*/target/classes -path "*/${class//.//}.class" -exec grep -la "$method" {} +) ]] || return 1
  done <<<"$hints"
}

real_tests() {
  "$root/starling" --version >/dev/null || exit 1 # builds if need be
  recorded_classes
  check 'hints for the compiler name classes that there are' hints_fit
  processes
  completion
  loads_little --version
  loads_little inspect --srp 03050b11
  loads_little --help
}

start_times() {
  "$root/starling" --version >/dev/null || exit 1
  fast 250 --version
  fast 500 inspect --srp 03050b11
  fast 500 --help
}
