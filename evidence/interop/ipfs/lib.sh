# shellcheck shell=bash
# Inputs and peers that the IPFS scripts share. Call the functions in $WORK.

export IPFS_TELEMETRY=off
HELIA=$ROOT/evidence/interop/ipfs/helia.mjs

need_kubo() {
  need_debian python3
  find_conda kubo ipfs || skip_all 'Kubo is missing; put ipfs on the PATH, or install micromamba'
}

need_helia() {
  need_npm "${HELIA%/*}"
  use_node 22 "${HELIA%/*}"
}

# kubo_repository NAME [PROFILE]: creates WORK/NAME.ipfs with the default configuration, less the settings that contact public servers.
# Its API is a socket file, so several nodes can share a network namespace.
kubo_repository() {
  IPFS_PATH=$WORK/$1.ipfs ipfs init ${2:+--profile "$2"} >"$WORK/$1.init" 2>&1 || abort 'ipfs init failed' "$WORK/$1.init"
  python3 - "$WORK/$1.ipfs" <<'PYTHON'
import json, sys
with open(sys.argv[1] + '/config') as file:
    config = json.load(file)
config.update(Bootstrap=[], AutoConf={'Enabled': False}, AutoTLS={'Enabled': False}, DNS={'Resolvers': {}})
config['Routing']['DelegatedRouters'] = []
config['Ipns']['DelegatedPublishers'] = []
config['Addresses']['API'] = f'/unix{sys.argv[1]}/api.sock'
with open(sys.argv[1] + '/config', 'w') as file:
    json.dump(config, file)
PYTHON
}

# kubo NAME ARGUMENT…: runs a command on a node, for at most two minutes.
kubo() { IPFS_PATH=$WORK/$1.ipfs timeout 120 ipfs "${@:2}"; }

# kubo_start NAME [PREFIX…]: starts the daemon, behind a command such as `ip netns exec HOST`. Wait with kubo_await.
kubo_start() { start "$1.log" "${@:2}" env IPFS_PATH="$WORK/$1.ipfs" ipfs daemon; }
kubo_await() { await_log "$1.log" 'Daemon is ready'; }

# make_tree FOLDER: creates files of one and of several blocks, repeated content, and unusual names.
make_tree() {
  mkdir -p "$1/sub/deeper"
  head -c 5000000 /dev/urandom >"$1/film"
  head -c 3000000 /dev/zero >"$1/sub/zeros"
  echo "$1" >"$1/sub/deeper/a b & ü.txt"
  cp "$1/film" "$1/sub/film again"
  : >"$1/empty"
}

# make_sharded FOLDER: creates enough long names that both profiles shard the folder.
make_sharded() {
  mkdir -p "$1"
  python3 -c 'import sys
for n in range(1300): open(f"{sys.argv[1]}/{n:0200}", "w").write(f"{sys.argv[1]} {n}")' "$1"
}

# cid_in LOG: waits until a command has printed a CID as JSON, and prints the first one.
cid_in() { wait_for_match "$WORK/$1" '"cid":"[^"]*"' >/dev/null && sed -nE 's/.*"cid":"([^"]*)".*/\1/p' "$WORK/$1" | head -n 1; }

same_tree() { diff -r --no-dereference "$1" "$2"; }
