"""Runs a Mainline DHT with one libtorrent node at each given address."""
import signal
import sys

import libtorrent

from waiting import until

PORT = 25401


def start_node(address: str) -> libtorrent.session:
    return libtorrent.session({'listen_interfaces': f'{address}:{PORT}', 'dht_bootstrap_nodes': '', 'dht_ignore_dark_internet': False,
                               'enable_lsd': False, 'enable_upnp': False, 'enable_natpmp': False})


nodes = [start_node(address) for address in sys.argv[1:]]
until('the nodes have started', lambda: all(node.is_dht_running() for node in nodes))
for node in nodes:
    for address in sys.argv[1:]:
        node.add_dht_node((address, PORT))
print('ready')
signal.pause()
