# shellcheck shell=bash
# Sourced after lib.sh by `run` and `bench`: installs the foreign peers, compiles ChannelsHost.java and enters the laboratory.
. "$ROOT/evidence/system/nat/lab.sh"
need_chromium
need_npm "$HERE"
use_node 22 "$HERE"
ensure_build
lab_enter
"$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -proc:none -d "$WORK/classes" -cp "$STARLING_JARS/*" \
  "$HERE/ChannelsHost.java" >"$WORK/javac.log" 2>&1 || abort 'ChannelsHost.java does not compile' "$WORK/javac.log"
export DRIVER_CLASSPATH="$WORK/classes:$STARLING_JARS/*" WORK
cd "$HERE" || exit 2
