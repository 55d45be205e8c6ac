# shellcheck shell=bash
# The full tier of .ci/run. Each step has a time limit in seconds.

part testbed
step 600 ./starling testbed --once --json
step 300 ./starling testbed --simulated --once --json
step 300 ./starling testbed --transport tcp --once --json

part junit
[[ -n ${listing:-} ]] || install_in_ci zsh # for CompletionTest
step 2400 mvn -B -ntp -T1 -P all-tests verify

part simulation
step 1200 evidence/checks/simulation/run 100

part java21
step 1800 evidence/checks/java21/run
step 300 evidence/checks/modules/run

part lint
step 1200 evidence/checks/lint/run

part compat
step 1800 evidence/compat/run full

part interop
step 600 evidence/interop/srp/run
step 900 evidence/interop/libp2p/run
step 300 evidence/interop/libp2p/topics/run
step 900 evidence/interop/libp2p/kad/run
step 600 evidence/interop/libp2p/relays/run
step 600 evidence/interop/libp2p/official/run
step 300 evidence/interop/libp2p/http/run
step 300 evidence/interop/rust-libp2p/run
step 300 evidence/interop/mdns/run
step 600 evidence/interop/kubo/run
step 600 evidence/interop/kubo/tunnels
step 600 evidence/interop/ipfs/run
step 900 evidence/interop/ipfs/homes
step 600 evidence/interop/yjs/beside
step 300 dist/third-party/yjs/run
step 600 evidence/interop/wormhole/run
step 600 evidence/interop/port-mapping/run
step 600 evidence/interop/turn/run
step 900 evidence/interop/webrtc/run
step 600 evidence/interop/stun/run
step 600 evidence/interop/bittorrent/run
step 300 evidence/interop/file-sharing/run
step 300 evidence/interop/zipkin/run

part system
step 300 evidence/system/tutorial/run
step 300 evidence/system/file-transfer/run
step 300 evidence/system/ipv6/run
step 600 evidence/checks/conformance/run
step 300 evidence/system/operations/run
step 600 evidence/system/tunnels/run
step 400 evidence/system/contacts/run
step 400 evidence/system/tunnels/up
step 400 evidence/system/tunnels/udp
step 400 evidence/system/compute/run
step 300 evidence/system/cluster/run
step 300 evidence/system/endurance/run --connects 10000 --dials 2000
step 300 env LEAKS=paranoid evidence/system/endurance/run --connects 500 --dials 500 --transport ws --security tls
step 300 evidence/system/attack/run 30
step 300 evidence/system/snapshots/run 1000
step 600 evidence/system/offline/run
step 600 evidence/system/crash/run 20 300

# CostTest and FramesTest measure and need an idle machine. LooksTest only takes screenshots.
part browser
step 2100 evidence/system/browser/run 'dev.starling.browser.*Test,!CostTest,!FramesTest,!LooksTest'
step 900 evidence/system/rooms/run

part firefox
step 2700 env EVIDENCE_BROWSER=firefox evidence/system/browser/run 'dev.starling.browser.*Test,!CostTest,!FramesTest,!LooksTest'
step 1200 env EVIDENCE_BROWSER=firefox evidence/system/rooms/run
step 900 env EVIDENCE_BROWSER=firefox evidence/interop/webrtc/run rooms:

part packages
step 600 evidence/checks/launcher/run
step 600 docs/build-site
step 1800 evidence/checks/package/run
