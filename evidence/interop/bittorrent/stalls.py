"""The measurements of `./bench stalls`: downloads in which most sources are dead, by Starling and by libtorrent."""
import contextlib, filecmp, http.server, os, socket, statistics, struct, subprocess, sys, tempfile, threading, time

import libtorrent

STARLING = os.environ['STARLING']
REPETITIONS = int(sys.argv[1]) if len(sys.argv) > 1 else 3
TARGET = 1.5
TIMEOUT = 120
DOWNLOADER, SEEDER, WEB = '81.2.3.1', '81.2.3.2', '81.2.3.3'
SILENT = [f'81.2.4.{host}' for host in range(1, 100)]
CONTENT = os.urandom(4 << 20)
PEER = """
import libtorrent, sys, time
at, torrent, place, role = sys.argv[1:]
session = libtorrent.session({'listen_interfaces': f'{at}:50000', 'outgoing_interfaces': at, 'enable_dht': False,
                              'enable_lsd': False, 'enable_upnp': False, 'enable_natpmp': False, 'allow_multiple_connections_per_ip': True})
handle = session.add_torrent({'ti': libtorrent.torrent_info(torrent), 'save_path': place})
while not handle.status().is_seeding:
    time.sleep(0.01)
print('complete', flush=True)
if role == 'seed':
    sys.stdin.read()
"""


class Web(http.server.BaseHTTPRequestHandler):
    """A tracker at /announce, one that names the silent peers first at /crowded, and a mirror at /file."""
    protocol_version = 'HTTP/1.1'

    def log_message(self, *_):
        pass

    def do_GET(self):
        path, status, body, headers = self.path.split('?')[0], 404, b'', {}
        if path in ('/announce', '/crowded'):
            peers = (SILENT if path == '/crowded' else []) + [SEEDER]
            packed = b''.join(socket.inet_aton(peer) + struct.pack('>H', 50000) for peer in peers)
            status, body = 200, libtorrent.bencode({'interval': 1800, 'peers': packed})
        elif path == '/file':
            first, last = map(int, self.headers['Range'].removeprefix('bytes=').split('-'))
            status, body, headers = 206, CONTENT[first:last + 1], {'Content-Range': f'bytes {first}-{last}/{len(CONTENT)}'}
        self.send_response(status)
        for name, value in {**headers, 'Content-Length': len(body)}.items():
            self.send_header(name, value)
        self.end_headers()
        with contextlib.suppress(ConnectionError):
            self.wfile.write(body)


def seconds(command_for, folder):
    with tempfile.TemporaryDirectory(dir=folder) as place:
        began = time.monotonic()
        subprocess.run(command_for(place), check=True, capture_output=True, timeout=TIMEOUT)
        took = time.monotonic() - began
        if not filecmp.cmp(f'{folder}/file', f'{place}/file', shallow=False):
            raise ValueError('the downloaded file differs from the original')
        return took


def compare(name, sources, info, folder):
    torrent = f'{folder}/case.torrent'
    with open(torrent, 'wb') as file:
        file.write(libtorrent.bencode({'info': info, **sources}))
    programs = [lambda place: ['/usr/bin/python3', '-c', PEER, DOWNLOADER, torrent, place, 'get'],
                lambda place: [STARLING, 'torrent', 'get', torrent, '--output', place, '--host', DOWNLOADER, '--no-dht']]
    runs = [[seconds(program, folder) for program in programs] for _ in range(REPETITIONS)]
    theirs, ours = map(statistics.median, zip(*runs))
    met = ours <= TARGET * theirs
    print(f'{"met" if met else "NOT met":9}{name:40}{theirs:12.1f}{ours:10.1f}{ours / theirs:8.2f}', flush=True)
    return met


def main(folder):
    subprocess.run(['ip', 'route', 'add', 'local', '81.2.4.0/24', 'dev', 'lo'], check=True)
    subprocess.run(['nft', 'table ip stalls { chain in { type filter hook input priority 0; ip daddr 81.2.4.0/24 drop; }; }'], check=True)
    server = http.server.ThreadingHTTPServer((WEB, 8000), Web)
    server.handle_error = lambda *_: None
    threading.Thread(target=server.serve_forever, daemon=True).start()
    with open(f'{folder}/file', 'wb') as file:
        file.write(CONTENT)
    subprocess.run([STARLING, 'torrent', 'create', f'{folder}/file', '--output', f'{folder}/seed.torrent'], check=True, capture_output=True)
    with open(f'{folder}/seed.torrent', 'rb') as file:
        info = libtorrent.bdecode(file.read())[b'info']
    web = f'http://{WEB}:8000'
    cases = {
        '99 silent peers before the seeder': {'announce': f'{web}/crowded'},
        'three silent trackers in the tier': {'announce-list': [[f'udp://{at}:6969' for at in SILENT[:3]] + [f'{web}/announce']]},
        'five web seeds answer 404': {'url-list': [f'{web}/gone{number}' for number in range(5)] + [f'{web}/file']},
        'two silent web seeds, and a seeder': {'url-list': [f'http://{at}/file' for at in SILENT[:2]], 'announce': f'{web}/announce'},
    }
    seed = ['/usr/bin/python3', '-c', PEER, SEEDER, f'{folder}/seed.torrent', folder, 'seed']
    with subprocess.Popen(seed, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as seeder:
        seeder.stdout.readline()
        print(f'{f"median seconds of {REPETITIONS} runs; the target ratio is {TARGET}":49}{"libtorrent":>12}{"Starling":>10}{"ratio":>8}')
        return all([compare(name, sources, info, folder) for name, sources in cases.items()])


with tempfile.TemporaryDirectory() as work:
    sys.exit(not main(work))
