# shellcheck shell=bash
# The gate. lib/plan.sh explains the columns: name, load, time limit in seconds, and command. Long steps come first in their stage.

part readme
step testbed alone 900 .ci/check ./starling testbed --once --json
step verify alone 1800 "${WITH_FILE_PERMISSIONS[@]}" mvn -B -ntp verify
step install alone 900 evidence/checks/package/install

stage
part build
build_step all alone 1200 .ci/build

stage
part lint
step java 110 1800 evidence/checks/lint/run java
step shell 100 900 evidence/checks/lint/run shell

part simulation
step steps 110 1200 env STARLING_THREADS=1 STARLING_STEP_RUNS=20 evidence/checks/simulation/steps faults
step faults 110 1800 env STARLING_THREADS=1 TEST_TAGS='!slow' evidence/checks/simulation/run 3
step switches 110 600 env STARLING_THREADS=1 STARLING_STEP_RUNS=30 evidence/checks/simulation/steps switches
step writer 110 600 env STARLING_THREADS=1 evidence/checks/simulation/steps switches 'OwnTaskSwitches#*state_folder'

part junit
step translated 20 300 .ci/german evidence/test --isolated 'TranslatedErrorsTest,ExhaustedDescriptorsTest#*addresses*,ExhaustedDescriptorsTest#*networks*'
# The tests run commands without the launcher, which sets this variable.
tests=(.ci/german env LANGUAGE=C evidence/test --isolated --check-tags --tags '(large | system) & !slow')
# system/crash in the full tier gives SmallDiskTest its disk.
step worlds 70 1200 "${tests[@]}" host worlds '!SmallDiskTest'
step features 70 1200 "${tests[@]}" features testing '!dev.starling.simulation.*'
# These tests encrypt little, and end before the optimizing compiler pays off.
tests+=(-XX:TieredStopAtLevel=1)
step apps 60 1800 "${tests[@]}" cli apps '!dev.starling.simulation.*'
step others 100 1800 "${tests[@]}" core protocols study launcher dist evidence '!dev.starling.simulation.*'

part nat
step conformance 30 900 evidence/checks/conformance/run
step up 70 900 .ci/german evidence/system/tunnels/up
step tunnels 100 900 .ci/german evidence/system/tunnels/run

part manual
step readme 100 1200 evidence/manual/run readme

part compat
step stored 100 900 evidence/compat/run stored
step listings 100 900 evidence/compat/run listings

part browser
step webrtc 110 900 evidence/interop/webrtc/run --quick
step chromium 150 900 evidence/system/browser/run --quick
step rooms 120 900 evidence/system/rooms/run --quick

part interop
step srp 70 900 evidence/interop/srp/run
step libp2p 110 900 evidence/interop/libp2p/run --quick
step ipfs 100 900 evidence/interop/ipfs/run
step relays 80 600 evidence/interop/libp2p/relays/run
step kubo 60 600 evidence/interop/kubo/run
step wormhole 100 600 evidence/interop/wormhole/run
step bittorrent 50 600 evidence/interop/bittorrent/run --quick
step port-mapping 40 600 evidence/interop/port-mapping/run
step zipkin 140 600 evidence/interop/zipkin/run
step yjs 120 600 evidence/interop/yjs/beside
step http 100 600 evidence/interop/libp2p/http/run
step rust-libp2p 60 600 evidence/interop/rust-libp2p/run
step mdns 60 600 evidence/interop/libp2p/mdns/run
step stun 20 600 evidence/interop/stun/run
step turn 50 600 evidence/interop/turn/run

part packages
step java21 130 900 evidence/checks/java21/run
step launcher 60 900 evidence/checks/launcher/run

part platforms
step sockets 90 900 evidence/checks/platforms/run sockets
step files 90 900 evidence/checks/platforms/run files
step powershell 110 600 evidence/checks/platforms/powershell
step workflows 30 300 evidence/checks/platforms/workflows

part tools
step ci 30 300 .ci/selftest
step runner 120 300 evidence/test evidence/runner
