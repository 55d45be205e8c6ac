# shellcheck shell=bash
# Runs Kubo nodes, each with its own repository.

export IPFS_TELEMETRY=off

need_kubo() {
  need_debian python3
  find_conda kubo ipfs || skip_all 'Kubo is missing; put ipfs on the PATH, or install micromamba'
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

kubo_id() { sed -nE 's/^peer identity: //p' "$WORK/$1.init"; }

# kubo_relays NAME ADDRESS: sets a static relay. Without one, Kubo waits three minutes for four candidates.
kubo_relays() { kubo "$1" config --json Swarm.RelayClient.StaticRelays "[\"$2\"]"; }

# Starts the nodes kubo1 to kubo4 on public hosts of lab.sh, and waits until they are DHT servers and relays. Each host has its own
# /16, because Kubo limits the number of DHT peers from one.
kubo_network() {
  local nodes=(kubo{1..4}) node other
  lab_wide
  for node in "${nodes[@]}"; do
    lab_public "$node" "11.${node#kubo}.0.1"
    kubo_repository "$node"
    kubo "$node" config --json Experimental.Libp2pStreamMounting true
    kubo_start "$node" ip netns exec "$node"
  done
  for node in "${nodes[@]}"; do kubo_await "$node"; done
  for node in "${nodes[@]}"; do
    for other in "${nodes[@]}"; do
      [[ $node < $other ]] && wait_until 60 kubo "$node" swarm connect "$(kubo_address "$other")" >/dev/null
    done
  done
  # Kubo takes these roles once other nodes have confirmed that it is reachable.
  for node in "${nodes[@]}"; do
    wait_until 180 prints /libp2p/circuit/relay/0.2.0/hop kubo "$node" id >/dev/null || abort "$node did not become a relay" "$WORK/$node.log"
  done
}

# kubo_address NAME: prints the address of a node of kubo_network.
kubo_address() { echo "/ip4/11.${1#kubo}.0.1/tcp/4001/p2p/$(kubo_id "$1")"; }
