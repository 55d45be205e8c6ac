# shellcheck shell=bash
# Prepares a run of `run` or `record`: the Java tools, and an environment that keeps the programs away from the user's own peers.

. "$(dirname -- "${BASH_SOURCE[0]}")/../../lib.sh"
. "$ROOT/evidence/compat/lib/builds.sh"
. "$ROOT/evidence/compat/lib/listing.sh"

# The scripts in interface/ that every run uses, in their order.
PROBES=(options exit-codes json-offline json-peers json-profile routes-testbed routes-applications routes-ipfs)
QUICK_SCENARIO=split-brain.yaml

# Compiles the tools that do not depend on Starling's classes, and packs the clock agent.
compile_tools() {
  local sources=("$COMPAT"/src/{api,clock,mailbox})
  outdated "$TOOLS/clock.jar" "${sources[@]}" || return 0
  rm -rf "$TOOLS"
  mkdir -p "$TOOLS" && echo 'Premain-Class: ClockShift' >"$TOOLS/manifest" &&
    compile -d "$TOOLS" "$COMPAT"/src/{api,clock,mailbox}/*.java &&
    "$JAVA_HOME/bin/jar" --create --file "$TOOLS/clock.jar" --manifest "$TOOLS/manifest" -C "$TOOLS" ClockShift.class
}

# Stored state contains the ports of other peers, so a few checks bind fixed ports between 24000 and 24099. Namespaces keep
# those private. Where namespaces are not available, the checks still run, and those ports have to be free.
prepare() {
  need_debian jq curl
  install_in_ci iproute2:ip
  compile_tools || abort 'the tools do not compile'
  if isolated || { type -P ip && unshare --net --mount --pid --fork --mount-proc --map-root-user true; } >/dev/null 2>&1; then
    isolate
  fi
  unset STARLING_SECRET
  export XDG_RUNTIME_DIR=$WORK/runtime XDG_DATA_HOME=$WORK/data OBSERVED=$WORK/observed
  mkdir -m 700 "$XDG_RUNTIME_DIR" "$XDG_DATA_HOME" "$OBSERVED"
}
