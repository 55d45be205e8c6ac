# shellcheck shell=bash
# The default tier of .ci/run. Each step has a time limit in seconds.

part readme
step 600 ./starling testbed --once --json
step 1200 mvn -B -ntp verify

part lint
step 1200 evidence/checks/lint/run

part system
step 1200 mvn -B -ntp -T1 -P system-tests verify
step 300 evidence/checks/launcher/run sandbox

part compat
step 600 evidence/compat/run

part interop
