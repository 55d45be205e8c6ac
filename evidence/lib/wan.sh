# shellcheck shell=bash
# Joins two hosts of lab.sh by a link with delay, a rate limit and random loss. Source it after lib.sh.
#
#   wan_enter                                      calls `lab_enter`, builds the emulator (wan.c), and creates the hosts a and b
#   wan_link ROUND_TRIP_MS MBIT_PER_S LOSS_PERCENT   connects the hosts, or replaces their link; rate and loss apply to each direction
#   wan_unlink                                     removes the link; its packet counts are then in WORK/wan.log
#
# The hosts have the addresses WAN_A and WAN_B, and WAN_A6 and WAN_B6, on the interface `wan`. These are ordinary public addresses,
# because some programs never dial the documentation and benchmark ranges. The MTU is 1,500 bytes, and the queue holds one round trip.

. "$ROOT/evidence/system/nat/lab.sh"

WAN_A=11.9.0.1 WAN_B=11.9.0.2 WAN_A6=2a00:9::1 WAN_B6=2a00:9::2
wan_process=

wan_enter() {
  need_debian gcc:cc libc6-dev
  [[ -r /dev/net/tun && -w /dev/net/tun ]] || skip_all 'this user cannot open /dev/net/tun'
  lab_enter
  cc -O2 -Wall -Wextra -o "$WORK/wan" "$ROOT/evidence/lib/wan.c" >"$WORK/wan.log" 2>&1 \
    || abort 'the link emulator does not compile' "$WORK/wan.log"
  lab_host a && lab_host b || abort 'the hosts cannot be created'
}

wan_link() {
  wan_unlink
  # An emulator that waits for a core adds delay. Without the privilege, nice prints a warning and runs it at the normal priority.
  start wan.log nice -n -15 "$WORK/wan" wan-a wan-b "$@"
  wan_process=$!
  wait_until 10 wan_has_started
  grep -qx ready "$WORK/wan.log" || abort 'the link emulator did not start' "$WORK/wan.log"
  wan_attach a "$WAN_A" "$WAN_A6" && wan_attach b "$WAN_B" "$WAN_B6" || abort 'the link cannot be attached to the hosts'
}

wan_has_started() { grep -qx ready "$WORK/wan.log" || ! kill -0 "$wan_process" 2>/dev/null; }

# wan_attach HOST IPV4 IPV6. The device's queue is long, so that only the emulator drops packets.
wan_attach() {
  ip link set "wan-$1" netns "$1" \
    && ip -n "$1" link set "wan-$1" name wan txqueuelen 20000 up \
    && ip -n "$1" addr add "$2/24" dev wan \
    && set_tcp_control "$1" \
    && { [[ ! -e /proc/net/if_inet6 ]] || lab_ipv6 "$1" "$3"; }
}

wan_unlink() {
  [[ -n $wan_process ]] || return 0
  kill "$wan_process" 2>/dev/null
  wait "$wan_process"
  wan_process=
}
