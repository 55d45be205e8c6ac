# shellcheck shell=bash
# Sourced after lib.sh by the scripts that run js-libp2p: installs it, selects a Node.js for it and builds Starling's test hosts.
need_npm "$ROOT/evidence/interop/libp2p"
use_node 22 "$ROOT/evidence/interop/libp2p"
build_driver evidence/interop/drivers
