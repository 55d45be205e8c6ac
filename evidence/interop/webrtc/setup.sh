# shellcheck shell=bash
# Sourced by `run` and `bench`: installs the foreign peers, builds the tests, and enters a laboratory with two public hosts.
. "$ROOT/evidence/system/nat/lab.sh"
need_chromium
need_npm "$HERE"
use_node 22 "$HERE"
build_browser_tests
lab_enter
lab_public star 11.0.0.2
lab_public other 11.0.0.3
