# shellcheck shell=bash
# The default tier of .ci/run. Each step has a time limit in seconds.

part readme
step 600 ./starling testbed --once --json
# On the JDK 25, Maven compiles in its own process, which is faster. The full tier leaves Maven on the caller's Java.
[[ -n ${listing:-} ]] || find_jdk
step 1200 mvn -B -ntp verify

part lint
step 1200 evidence/checks/lint/run

part system
step 1200 mvn -B -ntp -T1 -P system-tests verify
step 300 evidence/checks/launcher/run sandbox

part compat
step 900 evidence/compat/run
step 600 evidence/checks/java21/run --quick
step 600 examples/run --quick

part interop
step 300 evidence/interop/srp/run --quick
step 600 evidence/interop/libp2p/run --quick
step 300 evidence/interop/libp2p/relays/run --quick
step 300 evidence/interop/libp2p/official/run --quick
step 300 evidence/interop/libp2p/http/run
step 300 evidence/interop/rust-libp2p/run
step 600 evidence/interop/kubo/run
step 300 evidence/interop/ipfs/run --quick
step 300 evidence/interop/yjs/beside --quick
step 600 evidence/interop/wormhole/run --quick
step 600 evidence/interop/bittorrent/run --quick
step 300 evidence/interop/stun/run --quick
step 300 evidence/interop/turn/run --quick
step 600 evidence/interop/webrtc/run --quick
step 300 evidence/interop/port-mapping/run --quick
step 300 evidence/interop/zipkin/run
step 300 evidence/system/tunnels/run --quick
step 300 evidence/system/rooms/run --quick
