# shellcheck shell=bash
# Local stand-ins for the public servers that commands use by default. They have the real names in the lab's own DNS.

STAND_INS=11.0.0.1
TLS_NAMES=DNS:relay.magic-wormhole.io,DNS:delegated-ipfs.dev,DNS:signalling.example.org

# stand_in LOG COMMAND…
stand_in() { start "$1" ip netns exec stand-ins "${@:2}"; }

listens() { [[ -n $(lab_in stand-ins ss -Htuln "src $1") ]]; }
await_listener() { wait_until 120 listens "$1"; }

# The machines' Java trusts only this certificate.
create_certificate() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=stand-ins -addext "subjectAltName=$TLS_NAMES" \
    -keyout tls.key -out tls.pem 2>/dev/null &&
    "$JAVA_HOME/bin/keytool" -importcert -noprompt -file tls.pem -storetype jks -keystore /run/etc/cacerts -storepass changeit 2>/dev/null
}

# add_dns_records [RECORD…]: takes lines of dnsmasq's configuration. A record replaces an earlier one for the same name.
add_dns_records() {
  local record
  touch dns.conf
  for record in "$@"; do sed -i "/^${record%%,*},/d" dns.conf; done
  printf '%s\n' "$@" >>dns.conf
  [[ -z ${dns_process:-} ]] || { kill "$dns_process" && wait "$dns_process"; }
  stand_in dns.log dnsmasq --no-daemon --conf-file=dns.conf --no-resolv --no-hosts --local=/#/
  dns_process=$!
  await_listener :53
}

# serve_tls NAME IP PORT: gives a name its own address, at whose port 443 TLS leads to a local port.
serve_tls() {
  lab_outside stand-ins "$2"
  stand_in "$1.log" socat "OPENSSL-LISTEN:443,bind=$2,fork,cert=tls.pem,key=tls.key,verify=0" "TCP:127.0.0.1:$3"
  add_dns_records "host-record=$1,$2" && await_listener "$2:443" && await_listener ":$3"
}

serve_wormhole() {
  stand_in mailbox.log twist3 wormhole-mailbox --port=tcp:4000
  stand_in transit.log twist3 transitrelay --port=tcp:4001
  add_dns_records "host-record=transit.magic-wormhole.io,$STAND_INS" && serve_tls relay.magic-wormhole.io 11.0.0.2 4000 && await_listener :4001
}

# Four Kubo nodes are the bootstrap nodes, the DHT and the relays. The first is also the delegated router.
serve_ipfs() {
  local node records=()
  kubo_network
  for node in kubo{1..4}; do
    records+=("txt-record=_dnsaddr.bootstrap.libp2p.io,dnsaddr=/ip4/11.${node#kubo}.0.1/"{tcp/4001,udp/4001/quic-v1}"/p2p/$(kubo_id "$node")")
  done
  stand_in router.log socat TCP-LISTEN:8080,fork 'EXEC:ip netns exec kubo1 socat STDIO TCP\:127.0.0.1\:8080'
  add_dns_records "${records[@]}" && serve_tls delegated-ipfs.dev 11.0.0.3 8080
}

# put_into_ipfs CODEC BLOCK FILE_FOR_THE_CID
put_into_ipfs() { printf %s "$2" | kubo kubo2 block put --cid-codec "$1" >"$3" && kubo kubo2 routing provide "$(<"$3")"; }

serve_mainline_dht() {
  local number
  for number in {0..7}; do lab_outside stand-ins "11.9.$number.1"; done
  stand_in mainline.log /usr/bin/python3 -u "$HERE/mainline_dht.py" 11.9.{0..7}.1
  add_dns_records host-record=dht.libtorrent.org,11.9.0.1 && wait_for_match mainline.log ready 120 >/dev/null
}

serve_signalling() {
  stand_in signalling.log env PORT=4444 node "$ROOT/evidence/system/rooms/node_modules/y-webrtc/bin/server.js"
  serve_tls signalling.example.org 11.0.0.4 4444
}

# subscribe_to_signalling ROOM: logs the room's messages, as a browser would receive them.
subscribe_to_signalling() {
  stand_in subscriber.log env "NODE_PATH=$ROOT/evidence/system/rooms/node_modules" node -e '
    const socket = new (require("ws"))("ws://127.0.0.1:4444")
    const requests = [{ type: "subscribe", topics: [process.argv[1]] }, { type: "ping" }]
    socket.on("open", () => requests.forEach(request => socket.send(JSON.stringify(request))))
    socket.on("message", message => console.log(String(message)))' "$1"
  wait_for_match subscriber.log pong 120 >/dev/null
}

await_announcement() { wait_for_match subscriber.log announce 120 >/dev/null; }
