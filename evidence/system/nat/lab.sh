# shellcheck shell=bash
# Builds a small internet from network namespaces: public hosts, and hosts behind Linux NATs. Source it after lib.sh.
#
#   lab_enter                   calls `isolate` and creates the bridge that connects all public addresses
#   lab_routed                  routes later hosts through one gateway, because all namespaces share 1,024 neighbour entries
#   lab_wide                    extends the public network of later hosts from 11.0.0.0/16 to 11.0.0.0/8
#   lab_host NAME               creates a host that has only loopback
#   lab_public NAME [IP…]       creates a host with these public addresses on its interface `wan`
#   lab_home NAME KIND IP       creates a host NAME at 10.0.N.2 behind a router r-NAME with this public address; N counts the homes
#   lab_neighbour NAME HOME     creates a second host in the LAN of a home, at 10.0.N.3
#   lab_ipv6 NAME IP [FLAG…]    gives a host a public IPv6 address, which bypasses its NAT; the flags are those of `ip address`
#   lab_drop NAME HOOK [MATCH]  makes a host or router drop the packets that match an nftables expression, at `input` or `forward`
#   lab_restore NAME            removes the rules of lab_drop
#   lab_renumber HOME IP        gives the router of a home a new public address, with which it loses its mappings
#   lab_bytes NAME tx|rx        prints how many bytes a public host has sent or received
#   lab_in NAME COMMAND…        runs a command on a host; with `start`, use `ip netns exec` if $! must be the command itself
#
# KIND is one of LAB_KINDS, which docs/protocol/stun.md describes. The addresses are ordinary public ones, because some programs treat the
# documentation and benchmark ranges as private and never dial them.
#
# These kinds differ from that page, or are additions:
#
# - `fw6`: It is a stateful firewall, emulated in IPv4.
# - `full`, `arc`: They preserve the port.
# - `prcr`: It allocates ports from 10000 upwards.
# - `cgneim`, `symblk`: They allocate from a block of 2,048 ports.
# - `adm`: The port is a hash of the addresses.
# - `prc+prc`, `prc+sym`: A home router is behind a carrier-grade NAT of the second kind.
# - `tcp443`: UDP is blocked, and TCP is allowed only to the ports 80 and 443.
#
# TCP is mapped and filtered like UDP where the kernel allows it; `sym`, `symblk`, `symseq` and `adm` map each TCP destination separately.
# With `tcp443`, the relay listens on port 443, both here and in the simulator.

# Programs that drive the lab from a shell of their own do not source lib.sh.
# shellcheck source=../../lib/isolation.sh
declare -F set_tcp_control >/dev/null || . "$(dirname -- "${BASH_SOURCE[0]}")/../../lib/isolation.sh"

LAB_KINDS='open full arc prc prch prcr cgneim sym symblk symseq adm fw6 prc+prc prc+sym tcponly tcp443'
lab_homes=0
lab_gateway=
lab_prefix_bits=16

lab_enter() {
  need_debian nftables:nft procps:sysctl
  isolate
  ip netns add inet && lab_bridge inet br0 || abort 'the bridge cannot be created'
}

lab_in() {
  local name=$1
  shift
  ip netns exec "$name" "$@"
}

# lab_plug NAMESPACE INTERFACE PORT UPSTREAM BRIDGE: connects an interface to a bridge with a veth pair
lab_plug() {
  ip -n "$4" link add "$3" type veth peer name "$2" netns "$1"
  ip -n "$4" link set "$3" master "$5" up
  ip -n "$1" link set "$2" up
}

# Bridged frames would pass through NAT otherwise.
lab_bridge() {
  ip -n "$1" link add "$2" type bridge
  ip -n "$1" link set "$2" up
  lab_in "$1" sysctl -qw net.bridge.bridge-nf-call-iptables=0 2>/dev/null || true
}

lab_routed() {
  lab_gateway=11.0.255.254
  ip -n inet addr add "$lab_gateway/16" dev br0
  lab_in inet sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.br0.send_redirects=0
}

# lab_outside NAMESPACE IP: its address on the internet
lab_outside() {
  ip -n "$1" addr add "$2/$lab_prefix_bits" dev wan
  [[ -z $lab_gateway ]] || ip -n "$1" route replace 11.0.0.0/17 via "$lab_gateway" || return
  set_tcp_control "$1"
}

lab_wide() { lab_prefix_bits=8; }

lab_host() { ip netns add "$1" && ip -n "$1" link set lo up; }

lab_public() {
  local address
  lab_host "$1"
  lab_plug "$1" wan "$1" inet br0
  for address in "${@:2}"; do lab_outside "$1" "$address"; done
}

lab_home() {
  local name=$1 kind=$2 wan=$3 router=r-$1
  lab_homes=$((lab_homes + 1))
  [[ $kind = open || $kind = fw6 ]] && router=$name
  lab_host "$router"
  lab_plug "$router" wan "w$lab_homes" inet br0
  lab_outside "$router" "$wan"
  case $kind in
    open) ;;
    fw6) lab_drop "$name" input 'meta nfproto ipv4 iifname wan ct state new' ;;
    *+*)
      lab_behind "$router" "${kind#*+}" "$wan" "i-$name" wan "100.64.$lab_homes" \
        && lab_behind "i-$name" "${kind%+*}" "100.64.$lab_homes.2" "$name" eth0 "10.0.$lab_homes"
      ;;
    *) lab_behind "$router" "$kind" "$wan" "$name" eth0 "10.0.$lab_homes" ;;
  esac || abort "the NAT $kind for $name cannot be created"
}

# lab_behind ROUTER KIND OUTER-IP NAME INTERFACE NETWORK: makes a namespace a router, with a new one behind it at NETWORK.2
lab_behind() {
  lab_bridge "$1" lan
  ip -n "$1" addr add "$6.1/24" dev lan
  lab_in "$1" sysctl -qw net.ipv4.ip_forward=1
  lab_inside "$4" "$5" "$6.2" "$1"
  lab_rules "$2" "$3" | lab_in "$1" nft -f -
}

# lab_inside NAME INTERFACE IP ROUTER: creates a host in the LAN of a router
lab_inside() {
  lab_host "$1"
  lab_plug "$1" "$2" "p${3##*.}" "$4" lan
  ip -n "$1" addr add "$3/24" dev "$2"
  ip -n "$1" route add default via "${3%.*}.1" && set_tcp_control "$1"
}

lab_neighbour() {
  local gateway
  read -r _ _ gateway _ < <(ip -n "$2" route show default)
  lab_inside "$1" eth0 "${gateway%.*}.3" "r-$2"
}

lab_ipv6() {
  ip -n "$1" link show wan >/dev/null 2>&1 || lab_plug "$1" wan "$1" inet br0
  ip -n "$1" addr add "$2/64" dev wan nodad "${@:3}" && set_tcp_control "$1"
}

lab_drop() { lab_in "$1" nft "table inet blocked { chain at_$2 { type filter hook $2 priority -2; ${3:-} drop; }; }"; }
lab_restore() { lab_in "$1" nft delete table inet blocked; }
lab_renumber() { ip -4 -n "r-$1" addr flush dev wan && lab_outside "r-$1" "$2"; }
lab_bytes() { lab_in "$1" cat "/sys/class/net/wan/statistics/$2_bytes"; }

# What the router of a kind does, for nft. The guard at "input" keeps early packets from taking the port of a mapping to come.
lab_rules() {
  local kind=$1 wan=$2 pre='' post='' hair='' learn='' sets=''
  local -r ports='map e { type inet_service : ipv4_addr; flags dynamic,timeout; timeout 120s; size 65535; }'
  local -r friends='set f { type inet_service . ipv4_addr; flags dynamic,timeout; timeout 120s; size 65535; }'
  local -r keep='iifname lan oifname wan meta l4proto udp update @e { udp sport : ip saddr }'
  local -r met='iifname lan oifname wan meta l4proto udp update @f { udp sport . ip daddr }'
  local -r back="iifname lan oifname lan ct status dnat snat to $wan"
  # One mapping for each destination, of TCP as well.
  local -r tcp='oifname wan meta l4proto tcp masquerade fully-random'
  case $kind in
    full) sets=$ports learn=$keep hair=$back pre="ip daddr $wan meta l4proto udp dnat to udp dport map @e" ;;
    arc) sets="$ports
      $friends" learn="$keep
      $met" pre="ip daddr $wan meta l4proto udp udp dport . ip saddr @f dnat to udp dport map @e" ;;
    prc) ;;
    prch) sets=$ports learn=$keep hair=$back pre="iifname lan ip daddr $wan meta l4proto udp dnat to udp dport map @e" ;;
    prcr) post="oifname wan meta l4proto udp snat to $wan:10000-30000" ;;
    cgneim) post="oifname wan meta l4proto udp snat to $wan:20480-22527" ;;
    sym) post='oifname wan masquerade fully-random' ;;
    symblk) post="oifname wan meta l4proto udp snat to $wan:20480-22527 fully-random
      $tcp" ;;
    symseq) post="oifname wan meta l4proto udp snat to $wan:numgen inc mod 2000 map { $(lab_ring) }
      $tcp" ;;
    adm) post="oifname wan meta l4proto udp snat to $wan:jhash ip saddr . udp sport . ip daddr mod 60000 offset 4000
      $tcp" ;;
    tcponly) learn='meta l4proto udp drop' ;;
    tcp443) learn='meta l4proto udp drop
      iifname lan tcp dport != { 80, 443 } ct state new drop' ;;
    *) echo "no NAT of the kind $kind; there are $LAB_KINDS" >&2 && return 1 ;;
  esac
  # These two let in by TCP whom they let in by UDP, with tables of its own.
  if [[ $kind = full || $kind = arc ]]; then
    sets+=$'\n'$(lab_for_tcp <<<"$sets") learn+=$'\n'$(lab_for_tcp <<<"$learn") pre+=$'\n'$(lab_for_tcp <<<"$pre")
  fi
  cat <<RULES
table ip n {
  $sets
  chain pre { type nat hook prerouting priority -100; $pre
  }
  chain post { type nat hook postrouting priority 100; $post
    oifname wan masquerade; $hair
  }
  chain in { type filter hook input priority 0; iifname wan ct state new drop; }
  chain fw { type filter hook forward priority 0; $learn
    iifname wan ct state new ct status dnat accept; iifname wan ct state new drop;
  }
}
RULES
}

lab_for_tcp() { sed -E 's/udp/tcp/g; s/(@|map |set )([ef]) /\1t\2 /g; s/@e$/@te/'; }

# A port in steps of one: written directly it goes up by 256.
lab_ring() {
  local i
  printf '0 : 20000'
  for ((i = 1; i < 2000; i++)); do printf ', %d : %d' "$i" $((20000 + i)); done
}
