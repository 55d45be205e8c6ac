# shellcheck shell=bash
# The sandbox: a copy of the launcher that looks for JDKs and Maven below a temporary folder instead of /usr, /opt and
# /Library, and finds only the mocks that a check has put there.

boxes=0

new_box() { # A sandbox with basic tools and sources, but without a JDK or Maven.
  box=$WORK/box$((++boxes))
  tree="$box/a tree"
  app=$tree/apps/target/starling
  mkdir -p "$box/bin" "$box/home" "$tree/core/src/main/java" "$tree/core/src/test" "$tree/apps/src/main" "$tree/docs"
  local tool file
  for tool in bash env find readlink dirname mkdir rm mv ln cat sleep grep awk tail touch renice flock perl; do
    file=$(type -P "$tool") && ln -s "$file" "$box/bin/$tool"
  done
  cp -Rp "$ROOT/starling" "$ROOT/launcher" "$tree/"
  for file in jdk.sh build.sh; do
    sed -E "s#(^|[ \"])/(usr|opt|Library)/#\1$box/\2/#g" "$ROOT/launcher/$file" >"$tree/launcher/$file"
  done
  touch "$tree/pom.xml" "$tree/core/pom.xml" "$tree/apps/pom.xml" "$tree/core/src/main/java/A.java" "$tree/docs/page.md"
}

# The mock JVM prints its arguments, including those in argument files. It logs each training and prelinking run.
new_jdk() { # new_jdk FOLDER VERSION
  mkdir -p "$1/bin"
  printf 'IMPLEMENTOR="Mock"\nJAVA_VERSION="%s"\n' "$2" >"$1/release"
  cat >"$1/bin/java" <<'JAVA'
#!/usr/bin/env bash
for argument in "$@"; do
  case $argument in
    dev.starling.prelink.Prelink) echo prelink >>"$BOX/prelinks" && exit 0 ;;
    -XX:AOTCacheOutput=*)
      echo partial >"${argument#*=}"
      echo $$ >>"$BOX/trainings"
      [[ -e $BOX/cannot-train ]] && echo 'no space for the cache' && exit 1
      while [[ -e $BOX/hold-training ]]; do sleep 0.05; done
      echo trained >"${argument#*=}"
      exit 0
      ;;
  esac
done
printf 'home=%s\nlocale=%s\nlanguages=%s\n' "${0%/bin/java}" "${LC_ALL:-}" "${LANGUAGE:-}"
for argument in "$@"; do
  if [[ $argument == @*.args ]]; then
    grep -v '^#' "${argument#@}" || exit 1
  else
    printf 'argument=<%s>\n' "$argument"
  fi
done
JAVA
  printf '#!/usr/bin/env bash\n' >"$1/bin/javac"
  chmod +x "$1/bin/java" "$1/bin/javac"
}

# The mock Maven runs for as long as the file hold-build exists, and fails if the file broken exists.
new_maven() { # new_maven FILE
  mkdir -p "$(dirname "$1")"
  cat >"$1" <<'MAVEN'
#!/usr/bin/env bash
while (($# > 0)); do
  [[ $1 == -f ]] && app=${2%/*}/apps/target/starling
  shift
done
mkdir -p "$app/lib"
echo "build-$$" >"$app/built.new"
echo '[INFO] Building Starling Core 0.1.0                      [1/2]'
echo "build by $JAVA_HOME with $MAVEN_OPTS" >>"$BOX/builds"
while [[ -e $BOX/hold-build ]]; do sleep 0.05; done
if [[ -e $BOX/broken ]]; then
  echo '[ERROR] /x/core/src/main/java/A.java:[3,7] error: this is what is wrong'
  exit 1
fi
touch "$app/lib/one.jar" "$app/lib/two.jar"
mv "$app/built.new" "$app/built"
MAVEN
  chmod +x "$1"
}

ready_box() { # A sandbox with a JDK and Maven.
  new_box
  new_jdk "$box/usr/lib/jvm/jdk-25" 25.0.3
  new_maven "$box/bin/mvn"
}

# Runs a command without the caller's environment. Background training is off unless an assignment turns it on.
in_box() { # in_box [NAME=VALUE…] COMMAND…
  "${bounded[@]}" env -i PATH="$box/bin" HOME="$box/home" BOX="$box" LANG=C.UTF-8 STARLING_NO_TRAINING=1 "$@" \
    >"$WORK/out" 2>"$WORK/err" </dev/null
  status=$?
}

# Starts the launcher in a process group of its own, so that it receives SIGINT. Sets `pid`.
start_in_box() { # start_in_box LOG_SUFFIX [NAME=VALUE…]
  set -m
  env -i PATH="$box/bin" HOME="$box/home" BOX="$box" LANG=C.UTF-8 STARLING_NO_TRAINING=1 "${@:2}" "$tree/starling" x \
    >"$WORK/out$1" 2>"$WORK/err$1" </dev/null &
  pid=$!
  set +m
}

eventually() { wait_until "$LIMIT_SECONDS" "$@" >/dev/null; }
has_ended() { ! kill -0 -- "$1" 2>/dev/null; }

# Waits for the process $pid, kills it at the deadline, and sets `status`.
await_exit() {
  eventually has_ended "$pid" || kill -KILL "$pid"
  wait "$pid"
  status=$?
} 2>/dev/null

count() { cat "$box/$1" 2>/dev/null | wc -l | tr -d ' '; } # count builds|prelinks|trainings

# File times advance in ticks of the kernel's clock, so a change right after a build may not look newer than the build.
is_newer_than_build() { touch "$1" && [[ $1 -nt $app/built ]]; }
change() { eventually is_newer_than_build "$1"; }
