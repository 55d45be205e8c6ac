"""Runs libtorrent for ./run. It prints "complete" when it has all pieces, and seeds until it is stopped."""
import os, signal, sys, time

import libtorrent

DHT = {'enable_dht': True, 'dht_bootstrap_nodes': '81.2.3.4:6881'}
MODES = {
    'tcp': {},
    'utp': {'enable_outgoing_utp': True, 'enable_incoming_utp': True, 'enable_outgoing_tcp': False, 'enable_incoming_tcp': False},
    'mse': {'out_enc_policy': 0, 'in_enc_policy': 0, 'allowed_enc_level': 2},
    'dht': DHT,
    'slow': {'upload_rate_limit': 500_000},
}


def open_session(ip, port, settings):
    return libtorrent.session({
        'listen_interfaces': f'{ip}:{port}', 'outgoing_interfaces': ip, 'enable_dht': False, 'enable_lsd': False, 'enable_upnp': False,
        'enable_natpmp': False, 'enable_outgoing_utp': False, 'enable_incoming_utp': False, **settings})


def transfer(ip, torrent, folder, mode='tcp', peer=None):
    session = open_session(ip, 6881, MODES[mode])
    if torrent.startswith('magnet:'):
        parameters = libtorrent.parse_magnet_uri(torrent)
    else:
        parameters = libtorrent.add_torrent_params()
        parameters.ti = libtorrent.torrent_info(torrent)
    parameters.save_path = folder
    parameters.flags &= ~libtorrent.torrent_flags.auto_managed & ~libtorrent.torrent_flags.paused
    handle = session.add_torrent(parameters)
    if peer:
        handle.connect_peer((peer, 6881))
    while not handle.status().is_seeding:
        if mode == 'dht':
            # By itself, libtorrent queries the DHT every 15 minutes, and the first time before it knows a node.
            handle.force_dht_announce()
        time.sleep(1 if mode == 'dht' else 0.1)
    print('complete', flush=True)
    signal.pause()


def create(folder, output):
    """Writes libtorrent's default torrent, a hybrid of versions 1 and 2 in which each file begins a piece."""
    storage = libtorrent.file_storage()
    libtorrent.add_files(storage, folder)
    torrent = libtorrent.create_torrent(storage)
    libtorrent.set_piece_hashes(torrent, os.path.dirname(folder))
    with open(output, 'wb') as file:
        file.write(libtorrent.bencode(torrent.generate()))


def nodes(output):
    """Runs eleven DHT nodes, and lists them with the bootstrap node in the format of Transmission's dht.dat."""
    endpoints = [(5 + i % 4, 7000 + i) for i in range(11)]
    sessions = [open_session(f'81.2.3.{host}', port, DHT) for host, port in endpoints]
    packed = b''.join(bytes([81, 2, 3, host]) + port.to_bytes(2, 'big') for host, port in [(4, 6881), *endpoints])
    with open(output, 'wb') as file:
        file.write(libtorrent.bencode({'id': os.urandom(20), 'nodes': packed}))
    print(len(sessions), 'nodes', flush=True)
    signal.pause()


{'transfer': transfer, 'create': create, 'nodes': nodes}[sys.argv[1]](*sys.argv[2:])
