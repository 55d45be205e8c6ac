# shellcheck shell=bash
# The full tier, which adds to the gate. lib/plan.sh explains the columns: name, load, time limit in seconds, and command.

part build
build_step all alone 1200 .ci/build

stage
part load
step udp-tunnels alone 600 evidence/system/tunnels/udp
step nat-mix alone 600 evidence/system/nat/mix
step kademlia alone 600 evidence/interop/libp2p/kad/run
step topics alone 600 evidence/interop/libp2p/topics/run
step room alone 600 evidence/system/rooms/run RoomScaleTest
step attack alone 600 evidence/system/attack/run 30
step endurance alone 600 evidence/system/endurance/run --connects 10000 --dials 2000
step leaks alone 600 env LEAKS=paranoid evidence/system/endurance/run --connects 500 --dials 500 --transport ws --security tls

# The gate has run the system tests, but two of them are larger with all seeds. Later parts run the package dev.starling.simulation.
tests=(evidence/test --isolated --check-tags --all-seeds --tags 'slow | !system')
part library
step protocols 110 1200 "${tests[@]}" core protocols
step worlds 90 1200 "${tests[@]}" host worlds
step features 100 1200 "${tests[@]}" features testing '!dev.starling.simulation.*'
step sockets 120 600 evidence/test --isolated --all-seeds --tags 'system & !slow' StalledReadersTest,TransportsTest

part programs
step study 150 1200 "${tests[@]}" study '!dev.starling.simulation.*'
step others 70 1200 "${tests[@]}" cli apps launcher dist evidence '!dev.starling.simulation.*'

# JDK 21 lacks the foreign function API that DatagramBatcherTest needs.
part java21
tests=(evidence/test --isolated --check-tags --java21 --tags '!slow')
step worlds 90 1200 "${tests[@]}" host worlds '!SmallDiskTest,!DatagramBatcherTest'
step others 100 1200 "${tests[@]}" core protocols features testing dist '!dev.starling.simulation.*'

part simulation
seeds=(env "STARLING_FIRST_SEED=$COMMIT_SEED" evidence/checks/simulation/run 100)
# The simulation's tests are divided by the first letters of their names, so that each step keeps its time limit.
machines='Fleet*Test,Inbox*Test,PrivateChat*Test,Tunnel*Test,U*Test'
middle='G*Test,H*Test,I*Test,J*Test,K*Test,L*Test,M*Test,N*Test,O*Test'
last='P*Test,R*Test,S*Test,T*Test'
step fresh-seeds 190 1200 "${seeds[@]}" "*Test,!${machines//,/,!},!${middle//,/,!},!${last//,/,!}"
step known-faults 180 900 evidence/checks/simulation/run 1000 ReintroducedFaults
step snapshots 150 600 evidence/system/snapshots/run 1000

# All steps would take more than an hour on two cores, so each day's seeds choose another sample.
sampled=(env "STARLING_FIRST_SEED=$COMMIT_SEED" STARLING_STEP_RUNS=300 evidence/checks/simulation/steps)
part steps
step connecting 190 2400 "${sampled[@]}" faults 'Connect*Test,Message*Test,Stream*Test'

part other-steps
step faults 190 2400 "${sampled[@]}" faults '*Test,!Connect*Test,!Message*Test,!Stream*Test,!StorageStepsTest'
step storage 190 1200 evidence/checks/simulation/steps faults StorageStepsTest

part switches
step sample 110 1200 "${sampled[@]}" switches

part features
step middle 190 1200 "${seeds[@]}" "$middle,!${machines//,/,!}"
step last 190 1200 "${seeds[@]}" "$last,!${machines//,/,!},!Space*Test"
step spaces 190 1200 "${seeds[@]}" 'Space*Test'

part machines
step fresh-seeds 190 1200 "${seeds[@]}" "$machines"
step fleet 110 1200 .ci/german evidence/system/tunnels/fleet
step contacts 90 900 .ci/german evidence/system/contacts/run

# The day computes for about 50 minutes on one core. Its peers touch much memory, so huge pages and a large young generation save time.
part community
step day idle 14400 evidence/test -Xmx4g -Xmn2g -XX:+UseTransparentHugePages -XX:+UseCompactObjectHeaders -XX:MarkSweepDeadRatio=0 \
  -Dstarling.test.deadline-seconds=14400 CommunityDay

part release
step libraries 150 1200 evidence/checks/package/libraries

part packages
step installed 120 900 evidence/checks/package/run
step services 90 900 evidence/checks/platforms/services
step image 130 900 evidence/checks/package/run image
step download 150 900 .ci/check dist/download 0.0.1 --native
step site 110 900 docs/build-site
step modules 120 600 evidence/checks/modules/run
step bundles 100 600 dist/third-party/yjs/run

part compat
step examples 130 1800 evidence/compat/run examples
step newest 100 1200 evidence/compat/run newest
step extended 90 900 evidence/compat/run extended
step scenarios 140 900 evidence/compat/run scenarios
step repeated 100 900 evidence/compat/run repeated

part manual
step tutorials 80 900 evidence/manual/run tutorials
step guides 80 1200 evidence/manual/run guides '!command-line' '!compute' '!peer-to-peer' '!fleet' '!tunnels' '!troubleshooting' '!webrtc'
step connecting 80 1200 evidence/manual/run fleet tunnels troubleshooting webrtc
step figures 120 1200 evidence/manual/run figures peer-to-peer
# A volunteer pauses while other programs use the computer, and the rounds of a real overlay have deadlines.
step compute alone 600 evidence/manual/run compute
step command-line alone 1200 evidence/manual/run command-line

part system
step nat-matrix 80 1200 evidence/system/nat/run
step fuzzer 120 1200 evidence/checks/fuzz/run 4
step office 70 600 evidence/system/tunnels/office
step lan 60 600 evidence/system/tunnels/lan
step album 130 900 evidence/system/album/run
step ipv6 100 600 evidence/system/ipv6/run
step quic-paths 100 600 evidence/system/quic/run
step offline 60 900 evidence/system/offline/run
step crash 100 600 evidence/system/crash/run 20 300
# Workers run at a low priority, so other steps would starve them.
step compute alone 600 evidence/system/compute/run 8
step cluster 140 600 evidence/system/cluster/run
step operations 70 600 evidence/system/operations/run
step simulated-testbed 150 300 .ci/check ./starling testbed --simulated --once --json
step srp-testbed 150 300 .ci/check ./starling testbed --transport srp --once --json

part interop
step libp2p 120 1200 env INTEROP_ECHO_MIB=100 evidence/interop/libp2p/run
step bittorrent 60 900 evidence/interop/bittorrent/run
step ipfs-homes 100 900 evidence/interop/ipfs/homes
step kubo-tunnels 70 900 evidence/interop/kubo/tunnels
step quic 100 900 evidence/interop/quic/run
step official 100 600 evidence/interop/libp2p/official/run
step file-sharing 60 600 evidence/interop/file-sharing/run

for browser in chromium firefox; do
  part "$browser"
  pages=(env "EVIDENCE_BROWSER=$browser" evidence/system/browser/run --rest)
  [[ $browser == chromium ]] || step quick 150 900 env EVIDENCE_BROWSER=firefox evidence/system/browser/run --quick
  step lessons 160 1200 "${pages[@]}" LessonsTest,HallTest,DemoPageTest
  step numbers 160 1200 "${pages[@]}" NumbersTest,OverlayTest,AccessTest
  step pages 160 1200 "${pages[@]}" '!LessonsTest,!HallTest,!DemoPageTest,!NumbersTest,!OverlayTest,!AccessTest'
done

part rooms
step chromium 120 900 evidence/system/rooms/run --rest '!RoomScaleTest,!RoomAddressTest,!RoomAnchorsTest'
step firefox 140 1200 env EVIDENCE_BROWSER=firefox evidence/system/rooms/run '!RoomAddressTest,!RoomAnchorsTest'
step visitors-chromium 60 900 evidence/system/rooms/run --rest RoomAddressTest,RoomAnchorsTest
step visitors-firefox 90 900 env EVIDENCE_BROWSER=firefox evidence/system/rooms/run RoomAddressTest,RoomAnchorsTest
step webrtc-chromium 100 900 evidence/interop/webrtc/run --rest
step webrtc-firefox 130 900 env EVIDENCE_BROWSER=firefox evidence/interop/webrtc/run
