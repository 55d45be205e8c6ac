# Sourced by the scripts of this folder, in the project's root: builds the module, unless it is built, and sets `java` and `classes`.
java25() {
  local home java version
  for home in "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/* "$HOME"/.sdkman/candidates/java/* ''; do
    java="${home:+$home/bin/}java"
    version=$("$java" -version 2>&1 | sed -n '1s/[^"]*"\([0-9]*\).*/\1/p') || continue
    if [ "${version:-0}" -ge 25 ]; then
      echo "$java"
      return
    fi
  done
  echo "no JDK 25 or later found: set JAVA_HOME" >&2
  exit 1
}

java=$(java25) || exit 1
module=evidence/interop/yjs
if [ ! -e $module/target/classpath ] || [ -n "$(find pom.xml core/src/main protocols/src/main $module/src $module/pom.xml -newer $module/target/classpath -type f -print -quit)" ]; then
  # shellcheck disable=SC2086
  JAVA_HOME=${java%/bin/java} mvn -q ${MVN_ARGS:-} -Pyjs -pl $module -am -DskipTests test-compile >&2 || exit 1
fi
classes=$module/target/classes:$(cat $module/target/classpath)
