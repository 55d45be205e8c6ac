# shellcheck shell=bash
# Finds the JDK and reuses the build.

JDK_VERSION_MIN=25
STARLING_JARS=$ROOT/apps/target/starling/lib
# With these options, the JVM optimizes only its hottest methods. The default spends more time on compiling than a run of some minutes gains.
LATE_OPTIMIZATION=(-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000
  -XX:Tier4BackEdgeThreshold=400000)

# Exports JAVA_HOME and JAVA for a JDK that is new enough, or aborts the script.
find_jdk() {
  local home version on_path
  on_path=$(readlink -f "$(type -P javac)" 2>/dev/null) || true
  for home in "${JAVA_HOME:-}" "${on_path%/bin/javac}" /usr/lib/jvm/* /usr/java/* /opt/* /opt/java/* \
    "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    [[ -x $home/bin/javac && -r $home/release ]] || continue
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release")
    if ((${version:-0} >= JDK_VERSION_MIN)); then
      export JAVA_HOME=$home JAVA=$home/bin/java
      return
    fi
  done
  abort "no JDK $JDK_VERSION_MIN or newer was found; install one or set JAVA_HOME"
}

# ensure_build [--train]
# Lets the launcher build if sources have changed, and keeps later starts from building or training AOT caches.
# With --train, the launcher first trains all missing AOT caches; scripts that measure time need them.
ensure_build() {
  find_jdk
  isolated && return
  local mode=(STARLING_NO_TRAINING=1)
  [[ ${1:-} != --train ]] || mode=(-u STARLING_NO_TRAINING STARLING_RECORD=1)
  [[ -n ${EVIDENCE_BUILT:-} ]] || env "${mode[@]}" "$STARLING" --version >/dev/null || abort 'the build failed'
  export STARLING_NO_BUILD=1 STARLING_NO_TRAINING=1
}

# Makes the zip and the Debian package in dist/target, and the jars of all modules.
build_packages() {
  find_jdk
  isolated || [[ -n ${EVIDENCE_BUILT:-} ]] || maven -P main-only,dist package || abort 'the packages cannot be built'
}

# outdated STAMP PATH…: succeeds if the stamp file is missing, or if anything at or below the paths is newer.
outdated() {
  [[ ! -e $1 || -n $(find "${@:2}" -newer "$1" -print -quit) ]]
}

# build_driver MODULE [SOURCE_FOLDER]
# Compiles a module of test programs with javac against the built jars, unless it is up to date, and exports
# DRIVER_CLASSPATH. javac also compiles the classes that the module uses from SOURCE_FOLDER. Paths are relative to ROOT.
build_driver() {
  ensure_build
  locked "$ROOT/$1/target/driver.lock" compile_driver "$@"
}

compile_driver() {
  local sources=$ROOT/$1/src/main/java classes=$ROOT/$1/target/driver fresh=$WORK/driver
  local more=$ROOT/${2:-$1/src/main/java}
  export DRIVER_CLASSPATH="$classes:$STARLING_JARS/*"
  outdated "$classes/compiled" "$sources" "$more" "$STARLING_JARS" || return 0
  mkdir -p "$fresh" "${classes%/*}" && : >"$fresh/compiled"
  find "$sources" -name '*.java' | sed 's/.*/"&"/' >"$WORK/driver.sources"
  "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -proc:none -d "$fresh" -cp "$STARLING_JARS/*" \
    -sourcepath "$more" "@$WORK/driver.sources" >"$WORK/driver.log" 2>&1 || abort "$1 does not compile" "$WORK/driver.log"
  rm -rf "$classes"
  mv "$fresh" "$classes" || abort "$classes cannot be written"
}

# build_benchmarks MODULE: compiles a module of the profile `bench` with Maven, unless it is up to date. Its target/classpath lists its dependencies.
build_benchmarks() {
  local stamp=$ROOT/$1/target/built
  outdated "$stamp" "$ROOT/pom.xml" "$ROOT"/{core,host,{protocols,worlds,features,testing,study}/*,"$1"}/{pom.xml,src/main} || return 0
  : >"$WORK/built"
  maven -Pbench,main-only -pl "$1" -am -Dmaven.test.skip=true compile || abort 'the benchmarks do not build'
  mv "$WORK/built" "$stamp"
}

# run_driver JAVA_ARGUMENT…: runs a JVM with DRIVER_CLASSPATH and the access that Netty needs.
run_driver() {
  "$JAVA" -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp "$DRIVER_CLASSPATH" "$@"
}

# maven ARGUMENT…: runs Maven quietly in ROOT. MVN_ARGS holds further arguments, such as -o.
# A script may set MAVEN_WRAPPER to a command that starts Maven.
MAVEN_WRAPPER=(env)
MAVEN_OPTIONS=(-B -ntp -q)
maven() {
  # Some Maven versions write a colour reset without a newline even in batch mode, which would prefix the next result line.
  # shellcheck disable=SC2086 # several arguments in one variable
  (cd "$ROOT" && exec "${MAVEN_WRAPPER[@]}" mvn "${MAVEN_OPTIONS[@]}" ${MVN_ARGS:-} "$@") 2>&1 | sed $'s/\e\\[0m//g'
  return "${PIPESTATUS[0]}"
}

# Gives later calls of `maven` a local repository without Starling. It links to the user's for all other groups, so that these
# are not downloaded again.
use_private_repository() {
  local shared=$HOME/.m2/repository own=$WORK/local-repository group=${RELEASE_GROUP:-dev.starling} level='' name entry
  mkdir -p "$own/${group//.//}" || abort "$own cannot be created"
  for name in ${group//./ }; do
    for entry in "$shared$level"/*; do
      [[ ! -d $entry || -e $own/${entry#"$shared"/} ]] || ln -s "$entry" "$own/${entry#"$shared"/}"
    done
    level+=/$name
  done
  MAVEN_OPTIONS+=("-Dmaven.repo.local=$own")
}

# use_release REPOSITORY
# Makes later calls of `maven` take Starling only from a repository that dist/release wrote, and sets RELEASE_GROUP and RELEASE_VERSION.
use_release() {
  local folder
  folder=$(find "$1" -type d -name starling-bom -printf %P 2>/dev/null) folder=${folder%/*}
  RELEASE_VERSION=$(ls "$1/$folder/starling-bom" 2>/dev/null) || abort "$1 is not a repository that dist/release wrote"
  RELEASE_GROUP=${folder//\//.}
  use_private_repository
  cp -R "$1/$folder/." "$WORK/local-repository/$folder/" || abort "$1 cannot be copied"
}
