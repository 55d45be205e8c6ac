"""A libtorrent peer: libtorrent_peer.py IP tcp|utp TORRENT FOLDER [SEEDER_IP]. With a seeder, it exits when it has the file."""

import sys
import time

import libtorrent

PORT = 6881
ip, transport, torrent, folder, *seeders = sys.argv[1:]
utp = transport == 'utp'
session = libtorrent.session({
    'listen_interfaces': f'{ip}:{PORT}', 'enable_dht': False, 'enable_lsd': False, 'enable_upnp': False, 'enable_natpmp': False,
    'enable_outgoing_utp': utp, 'enable_incoming_utp': utp, 'enable_outgoing_tcp': not utp, 'enable_incoming_tcp': not utp})
parameters = libtorrent.add_torrent_params()
parameters.ti, parameters.save_path = libtorrent.torrent_info(torrent), folder
parameters.flags &= ~libtorrent.torrent_flags.auto_managed & ~libtorrent.torrent_flags.paused
handle = session.add_torrent(parameters)
for seeder in seeders:
    handle.connect_peer((seeder, PORT))
while not handle.status().is_seeding:
    time.sleep(0.01)
print('seeding', flush=True)
while not seeders:
    time.sleep(1)
