# shellcheck shell=bash
# Runs Kubo on the hosts of lab.sh, each with its own repository.

export IPFS_TELEMETRY=off
# A command such as (timeout 30) that a caller wants in front of each program.
within=()

ipfs() { # ipfs HOST ARGUMENT…
  IPFS_PATH=$WORK/$1-ipfs lab_in "$1" "${within[@]}" ipfs "${@:2}"
}

# Creates the default configuration, without the settings that contact public servers.
kubo_init() { # kubo_init HOST
  ipfs "$1" init
  ipfs "$1" bootstrap rm --all
  ipfs "$1" config --json AutoConf.Enabled false
  ipfs "$1" config --json DNS.Resolvers '{}'
  ipfs "$1" config --json Routing.DelegatedRouters '[]'
  ipfs "$1" config --json Ipns.DelegatedPublishers '[]'
}
