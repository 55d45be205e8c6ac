# shellcheck shell=bash
# Lets `starling service` write into the temporary folder, and call a stub instead of the user's service manager. It follows probe.sh.

mkdir "$WORK/stubs"
printf '#!/bin/sh\n' >"$WORK/stubs/systemctl"
chmod +x "$WORK/stubs/systemctl"
export PATH=$WORK/stubs:$PATH XDG_CONFIG_HOME=$WORK/config
