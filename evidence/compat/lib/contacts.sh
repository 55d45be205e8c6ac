# shellcheck shell=bash
# Sets up the profiles `desktop` and `laptop` as each other's contacts, and a target for their tunnels. It follows probe.sh.

PROFILES=$WORK/fixture
SEED=127.0.0.1:24100 ECHO_PORT=24104 TUNNEL_PORT=24105

# These run a command with the profile, and with the launcher DESKTOP or LAPTOP if that is set.
desktop() { STARLING=${DESKTOP:-$STARLING} STARLING_HOME=$PROFILES/desktop "$@"; }
laptop() { STARLING=${LAPTOP:-$STARLING} STARLING_HOME=$PROFILES/laptop "$@"; }

start_seed() {
  serve seed seed --listen "$SEED" --relay --mailbox 24102 --transit 24103
  event seed listening
}

create_contacts() {
  desktop starling init "$SEED" --timeout 60s
  laptop starling init "$SEED" --timeout 60s
  desktop starling contacts add laptop "$(laptop starling id --json | jq -r .ticket)"
  laptop starling contacts add desktop "$(desktop starling id --json | jq -r .ticket)"
}

declare_exposes() {
  printf '\n[expose.%s]\ntarget = "%s"\nallow = ["laptop"]\n' stream "$ECHO_PORT" datagrams "$ECHO_PORT/udp" >>"$PROFILES/desktop/config.toml"
}

# Declares a TCP and a UDP tunnel from the laptop's TUNNEL_PORT to the desktop's ECHO_PORT.
declare_tunnels() {
  declare_exposes
  printf '\n[forward.%s]\npeer = "desktop"\nlocal = "%s"\n' stream "$TUNNEL_PORT" datagrams "$TUNNEL_PORT/udp" >>"$PROFILES/laptop/config.toml"
}

# start_up NAME ARGUMENT…: starts `up`, and waits until other peers can reach it.
start_up() {
  serve "$1" up "${@:2}"
  event "$1" listening
  event "$1" reached
}

start_echo() {
  start echo.err python3 "$COMPAT/src/echo.py" "$ECHO_PORT"
  wait_for_match "$WORK/echo.err" listening
}

# echoes tcp|udp [BYTES]: sends random data to TUNNEL_PORT, and succeeds if it returns. The tunnel may still be connecting.
echoes() { wait_until 120 echo_once "$1" "${2:-100}"; }

echo_once() (
  head -c "$2" /dev/urandom >"$WORK/request" && exec 3<>"/dev/$1/127.0.0.1/$TUNNEL_PORT" && cat "$WORK/request" >&3 &&
    timeout 5 head -c "$2" <&3 | cmp - "$WORK/request"
)
