"""The checks of ./run, and the other programs."""
import filecmp, json, os, socket, subprocess, sys, tempfile, urllib.parse, urllib.request

import libtorrent

import harness
from harness import STARLING, Starling, finish, start, until

FILTER = sys.argv[1] if len(sys.argv) > 1 else ''
# The checks of quick mode: each program as the seeder, two as downloaders, and uTP. Transmission needs half a minute to download.
QUICK = ('seeds by a magnet link and a UDP tracker', 'libtorrent downloads by a magnet link and an HTTP tracker',
         'aria2 downloads by a magnet link and an HTTP tracker', 'seeds by uTP alone')
# Seconds between requests to the tracker, which answers at most twenty a second.
TRACKER_INTERVAL = 0.15
folder = tempfile.mkdtemp(prefix='torrents')


def check(name, body):
    if not harness.QUICK or name.endswith(QUICK):
        harness.check(name, lambda: body(tempfile.mkdtemp(dir=folder)), only=FILTER)


def same(one, other):
    """Whether two files or folders have the same contents; transmission makes no empty files."""
    if os.path.isfile(one):
        return os.path.isfile(other) and filecmp.cmp(one, other, shallow=False)
    if not os.path.isdir(other):
        return False
    def names_in(place):
        return sorted(n for n in os.listdir(place) if os.path.isdir(f'{place}/{n}') or os.path.getsize(f'{place}/{n}') > 0)
    names = names_in(one)
    return names == names_in(other) and all(same(f'{one}/{n}', f'{other}/{n}') for n in names)


# ---- the other programs: each gives or fetches a torrent at an address of its own, and knows nobody

def settings(at, port):
    return {
        'listen_interfaces': f'{at}:{port}', 'outgoing_interfaces': at, 'enable_dht': False, 'enable_lsd': False,
        'enable_upnp': False, 'enable_natpmp': False, 'enable_outgoing_utp': False, 'enable_incoming_utp': False,
    }


class LibTorrent:
    name = 'libtorrent'
    more = {}

    def open(self, at, torrent, place, peer, seed):
        self.session = libtorrent.session({**settings(at, 50000), **self.more})
        if torrent.startswith('magnet:'):
            wanted = libtorrent.parse_magnet_uri(torrent)
        else:
            wanted = libtorrent.add_torrent_params()
            wanted.ti = libtorrent.torrent_info(torrent)
        wanted.save_path = place
        wanted.flags &= ~libtorrent.torrent_flags.auto_managed & ~libtorrent.torrent_flags.paused
        self.handle = self.session.add_torrent(wanted)
        if peer:
            self.handle.connect_peer(peer)
        if seed:
            until('libtorrent has looked at its files', lambda: self.handle.status().is_seeding)
        return 50000

    def whole(self):
        return self.handle.status().is_seeding

    def close(self):
        self.session.pause()
        del self.session


class ByUtp(LibTorrent):
    more = {'enable_outgoing_utp': True, 'enable_incoming_utp': True, 'enable_outgoing_tcp': False, 'enable_incoming_tcp': False}


class Disguised(LibTorrent):
    more = {'out_enc_policy': 0, 'in_enc_policy': 0, 'allowed_enc_level': 2}


class ByTable(LibTorrent):
    more = {'enable_dht': True, 'dht_bootstrap_nodes': '81.2.3.4:6881'}


class Aria2:
    name = 'aria2'

    def open(self, at, torrent, place, peer, seed):
        more = ['--check-integrity=true', '--seed-ratio=0.0', '--seed-time=999'] if seed else ['--seed-time=0', '--file-allocation=none']
        self.process = start(
            'aria2c', f'--interface={at}', '--listen-port=50000', '--enable-dht=true', '--enable-dht6=false', '--bt-enable-lpd=false',
            '--dht-entry-point=81.2.3.4:6881', f'--dht-file-path={place}.dht', f'--dir={place}', *more, torrent, stdout=subprocess.DEVNULL)
        return 50000

    def whole(self):
        return self.process.poll() == 0

    def close(self):
        self.process.terminate()


class Transmission:
    name = 'transmission'
    # Nodes of the table, as from its last run.
    remembers = []

    def open(self, at, torrent, place, peer, seed):
        home = tempfile.mkdtemp(dir=folder)
        with open(f'{home}/settings.json', 'w') as file:
            json.dump({
                'bind-address-ipv4': at, 'peer-port': 50000, 'rpc-bind-address': at, 'rpc-whitelist-enabled': False,
                'rpc-host-whitelist-enabled': False, 'lpd-enabled': False,
                'port-forwarding-enabled': False, 'download-dir': place, 'ratio-limit-enabled': False}, file)
        with open(f'{home}/dht.dat', 'wb') as file:
            nodes = b''.join(socket.inet_aton(ip) + port.to_bytes(2, 'big') for ip, port in self.remembers)
            file.write(libtorrent.bencode({'id': os.urandom(20), 'nodes': nodes}))
        start('transmission-daemon', '-f', '-g', home, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.remote = ['transmission-remote', f'{at}:9091']
        until('transmission answers', lambda: subprocess.run([*self.remote, '-l'], capture_output=True).returncode == 0)
        subprocess.run([*self.remote, '-a', torrent, '-w', place], check=True, capture_output=True)
        if seed:
            subprocess.run([*self.remote, '-t', 'all', '-v'], capture_output=True)
            until('transmission has looked at its files', self.whole)
        return 50000

    def whole(self):
        text = subprocess.run([*self.remote, '-t', 'all', '-i'], capture_output=True, text=True).stdout
        return 'Percent Done: 100%' in text

    def close(self):
        pass


# ---- the files

source = f'{folder}/files'
os.makedirs(f'{source}/holiday/sea')
for name, size in {'sea/one.jpg': 3_000_001, 'sea/empty': 0, 'ü — two.txt': 17, 'film': 20_000_000}.items():
    with open(f'{source}/holiday/{name}', 'wb') as file:
        file.write(os.urandom(size))
tracker = Starling('tracker', '--listen', '81.2.3.9:6969', outlives_check=True)
addresses = tracker.event('listening')


def create(place, *more):
    # Each check has a torrent of its own: the tracker remembers who took part in the one before.
    with open(f'{source}/holiday/check', 'w') as file:
        file.write(place)
    made = json.loads(subprocess.run(
        [STARLING, 'torrent', 'create', f'{source}/holiday', '--output', f'{place}/t.torrent', *more, '--json'],
        check=True, capture_output=True, text=True).stdout)
    return made['file'], made['magnet']


def tracker_knows_a_seed(file):
    """Who asks before that hears of nobody, and may ask again only after a minute."""
    wanted = urllib.parse.quote_from_bytes(libtorrent.torrent_info(file).info_hash().to_bytes())
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            addresses['http'].replace('/announce', f'/scrape?info_hash={wanted}')) as answer:
        return any(swarm[b'complete'] for swarm in libtorrent.bdecode(answer.read()).get(b'files', {}).values())


def seeds(other, link, by):
    """The other program has the files, Starling fetches them."""
    def body(place):
        file, magnet = create(place, *(['--tracker', by] if by else []))
        one = other()
        port = one.open('81.2.3.1', file, source, None, True)
        if by:
            until(f'the tracker has heard of {one.name}', lambda: tracker_knows_a_seed(file), interval=TRACKER_INTERVAL)
        peer = [] if by else ['--peer', f'81.2.3.1:{port}']
        os.mkdir(f'{place}/got')
        Starling('torrent', 'get', magnet if link else file, '--output', f'{place}/got', '--host', '81.2.3.2', '--private', *peer).event('received')
        one.close()
        if not same(f'{source}/holiday', f'{place}/got/holiday'):
            raise ValueError('the files are others')
    return body


def leeches(other, link, by):
    """Starling has the files, the other program fetches them."""
    def body(place):
        file, magnet = create(place, *(['--tracker', by] if by else []))
        Starling('torrent', 'seed', file, '--files', f'{source}/holiday', '--host', '81.2.3.2', '--port', '6881', '--private').event('seeding')
        os.mkdir(f'{place}/got')
        one = other()
        one.open('81.2.3.1', magnet if link else file, f'{place}/got', None if by else ('81.2.3.2', 6881), False)
        until(f'{one.name} has it', one.whole)
        # Some give files their names a moment later.
        until('the files are the same', lambda: same(f'{source}/holiday', f'{place}/got/holiday'), 5)
        one.close()
    return body


for program in LibTorrent, Aria2, Transmission:
    n = program.name
    check(f'{n} seeds by a torrent file and an HTTP tracker', seeds(program, False, addresses['http']))
    check(f'{n} seeds by a magnet link and a UDP tracker', seeds(program, True, addresses['udp']))
    check(f'{n} downloads by a torrent file and a UDP tracker', leeches(program, False, addresses['udp']))
    check(f'{n} downloads by a magnet link and an HTTP tracker', leeches(program, True, addresses['http']))
    check(f'{n} seeds without a tracker', seeds(program, True, None))
check('libtorrent downloads without a tracker', leeches(LibTorrent, True, None))

check('libtorrent seeds by uTP alone', seeds(ByUtp, False, None))
check('libtorrent downloads by uTP alone', leeches(ByUtp, False, None))
check('libtorrent seeds with MSE only', seeds(Disguised, False, None))
check('libtorrent downloads with MSE only', leeches(Disguised, False, None))


def padded(place):
    """A folder as libtorrent packs it by default: of both versions, each file at the beginning of a piece."""
    storage = libtorrent.file_storage()
    libtorrent.add_files(storage, f'{source}/holiday')
    made = libtorrent.create_torrent(storage)
    libtorrent.set_piece_hashes(made, source)
    with open(f'{place}/t.torrent', 'wb') as file:
        file.write(libtorrent.bencode(made.generate()))
    Starling('torrent', 'seed', file.name, '--files', f'{source}/holiday', '--host', '81.2.3.2', '--port', '6881', '--no-dht').event('seeding')
    os.mkdir(f'{place}/got')
    get = ['torrent', 'get', file.name, '--output', f'{place}/got', '--host', '81.2.3.3', '--no-dht', '--peer', '81.2.3.2:6881']
    Starling(*get).event('received')
    if not same(f'{source}/holiday', f'{place}/got/holiday'):
        raise ValueError('the files are others')
    # All of it is there, to the last piece.
    Starling(*get[:-2]).event('received')


check('a folder that libtorrent has packed for both versions', padded)


def by_table(program):
    """Nobody knows anybody but one node of the table."""
    def body(place):
        other = f'{place}/other'
        with open(other, 'w') as text:
            text.write('something else')
        subprocess.run([STARLING, 'torrent', 'create', other, '--output', f'{other}.torrent'], check=True, capture_output=True)
        node = ['torrent', 'seed', f'{other}.torrent', '--files', other, '--host', '81.2.3.4', '--port', '6881', '--private']
        Starling(*node).event('seeding')
        file, magnet = create(place)
        Starling('torrent', 'seed', file, '--files', f'{source}/holiday', '--host', '81.2.3.2', '--port', '6881', '--private', '--dht', '81.2.3.4:6881').event('seeding')
        # Ours first: once it has come, the seed has told the table of itself.
        os.mkdir(f'{place}/ours')
        Starling('torrent', 'get', magnet, '--output', f'{place}/ours', '--host', '81.2.3.3', '--private', '--dht', '81.2.3.4:6881', '--dht-read-only').event('received')
        one = program()
        if program is Transmission:
            # It asks the table only once it knows nine nodes.
            others = [(f'81.2.3.{5 + i % 4}', 7000 + i) for i in range(11)]
            one.table = [libtorrent.session({**settings(*at), **ByTable.more}) for at in others]
            one.remembers = [('81.2.3.4', 6881), *others]
        os.mkdir(f'{place}/theirs')
        one.open('81.2.3.1', magnet, f'{place}/theirs', None, False)

        def whole():
            if program is ByTable:
                # By itself it asks once in a quarter of an hour, and the first time before it knows a node.
                one.handle.force_dht_announce()
            return one.whole()

        until(f'{one.name} has it', whole, 200, interval=1)
        one.close()
    return body


for program in ByTable, Aria2, Transmission:
    check(f'Starling and {program.name} find a seed through the DHT', by_table(program))

tracker.process.terminate()
finish()
