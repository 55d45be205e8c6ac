# shellcheck shell=bash
# Prepares a run of `run` or `record`, in an environment that keeps the programs away from the user's own peers.

. "$(dirname -- "${BASH_SOURCE[0]}")/../../lib.sh"
. "$ROOT/evidence/compat/lib/builds.sh"
. "$ROOT/evidence/compat/lib/listing.sh"
. "$ROOT/evidence/compat/lib/formats.sh"

# The scripts in interface/ that `run listings` and `run extended` use.
PROBES=(options exit-codes json-offline json-peers json-service)
EXTENDED_PROBES=(json-extended json-profile json-up json-fleet routes-testbed routes-applications routes-ipfs routes-inspector)
QUICK_SCENARIO=$COMPAT/releases/1a84731/scenarios/split-brain.yaml

# Stored state contains the ports of other peers, and some checks filter or slow down loopback, so a run needs its own namespaces.
prepare() {
  need_debian jq curl python3 gcc:cc libc6-dev
  need_libraries "$JUNIT" "$MICROMETER"
  isolate
  unset STARLING_SECRET
  export XDG_RUNTIME_DIR=$WORK/runtime XDG_DATA_HOME=$WORK/data XDG_CONFIG_HOME=$WORK/config OBSERVED=$WORK/observed TOOLS=$WORK/tools
  mkdir -m 700 "$XDG_RUNTIME_DIR" "$XDG_DATA_HOME" "$XDG_CONFIG_HOME" "$OBSERVED" "$TOOLS"
}

# need_release COMMIT
need_release() { isolated || "$COMPAT/release" "$1" >"$WORK/release.log" 2>&1 || abort "the release $1 cannot be built" "$WORK/release.log"; }
