# shellcheck shell=bash
# The foreign BitTorrent clients. Each listens at FOREIGN:6881 and has two functions:
#
#   CLIENT_start TORRENT FOLDER [ARGUMENT…]      seeds what the folder has, and downloads the rest
#   CLIENT_is_complete

readonly FOREIGN=81.2.3.1 DHT_NODE=81.2.3.4
readonly LIBTORRENT=(/usr/bin/python3 "$HERE/libtorrent_peer.py")

# The further arguments are a mode of libtorrent_peer.py and the IP address of a peer.
libtorrent_start() { start client.log "${LIBTORRENT[@]}" transfer $FOREIGN "$@"; }
libtorrent_is_complete() { grep -x complete client.log; }

aria2_start() {
  start client.log aria2c --interface=$FOREIGN --listen-port=6881 --enable-dht=true --enable-dht6=false --bt-enable-lpd=false \
    --dht-entry-point=$DHT_NODE:6881 --dht-file-path="$WORK/aria2.dht" --check-integrity=true --seed-ratio=0.0 --file-allocation=none \
    --summary-interval=1 --dir="$2" "$1"
}
aria2_is_complete() { grep SEED client.log; }

transmission_start() {
  mkdir transmission
  cat >transmission/settings.json <<END
{"bind-address-ipv4": "$FOREIGN", "peer-port": 6881, "lpd-enabled": false, "port-forwarding-enabled": false, "download-dir": "$2"}
END
  if [[ ${3:-} == dht ]]; then
    # Transmission queries the DHT only once it knows nine nodes.
    start nodes.log "${LIBTORRENT[@]}" nodes transmission/dht.dat
    wait_for_match nodes.log nodes || return
  fi
  start client.log transmission-daemon -f -g transmission
  wait_until 60 transmission-remote 127.0.0.1 -l && transmission-remote 127.0.0.1 -a "$1"
}
transmission_is_complete() { transmission-remote 127.0.0.1 -t all -i | grep 'Percent Done: 100%'; }
