"""The measurements of ./bench."""
import contextlib, filecmp, os, shutil, statistics, subprocess, sys, tempfile, threading, time

STARLING = os.environ['STARLING']
MIB = int(sys.argv[1]) if len(sys.argv) > 1 else 1024
REPETITIONS = int(sys.argv[2]) if len(sys.argv) > 2 else 3
# By uTP libtorrent is slow, and runs once, with a shorter file.
UTP_MIB = min(MIB, 256)
NO_TCP = 'table ip bench { chain out { type filter hook output priority 0; tcp dport 50000 reject with tcp reset; }; }'
PATIENCE = 120
folder = tempfile.mkdtemp(dir='/dev/shm')
source = f'{folder}/file'

PEER = '''
import libtorrent, sys, time
at, torrent, place, utp, *peers = sys.argv[1:]
utp = utp == 'utp'
session = libtorrent.session({
    'listen_interfaces': f'{at}:50000', 'outgoing_interfaces': at, 'enable_dht': False, 'enable_lsd': False, 'enable_upnp': False,
    'enable_natpmp': False, 'enable_outgoing_utp': utp, 'enable_incoming_utp': utp, 'enable_outgoing_tcp': not utp, 'enable_incoming_tcp': not utp})
wanted = libtorrent.add_torrent_params()
wanted.ti, wanted.save_path = libtorrent.torrent_info(torrent), place
wanted.flags &= ~libtorrent.torrent_flags.auto_managed & ~libtorrent.torrent_flags.paused
handle = session.add_torrent(wanted)
for peer in peers:
    handle.connect_peer((peer, 50000))
while not handle.status().is_seeding:
    time.sleep(0.01)
print('whole', flush=True)
if not peers:
    time.sleep(1000)
'''


def libtorrent(at, place, *peers, utp=''):
    return ['/usr/bin/python3', '-c', PEER, at, f'{source}.torrent', place, utp, *peers]


def starling(at, place, *peers, utp=''):
    common = [f'{source}.torrent', '--host', at, '--port', '50000', '--no-dht', '--private', '--json']
    return [STARLING, 'torrent', 'get', '--output', place, *[one for peer in peers for one in ('--peer', f'{peer}:50000')], *common] \
        if peers else [STARLING, 'torrent', 'seed', '--files', source, *common]


def run(program, seeds, peer_program=None, utp=''):
    """Seconds, and the CPU time and memory of the peer that fetches from seeds that have just begun."""
    with seeding(program, seeds, utp) as addresses:
        return fetch(peer_program or program, addresses, utp)


@contextlib.contextmanager
def seeding(program, seeds, utp='', first=2):
    """The addresses of so many seeds, which are up meanwhile."""
    addresses = [f'81.2.3.{first + i}' for i in range(seeds)]
    giving = [subprocess.Popen(program(at, folder, utp=utp), stdout=subprocess.PIPE, text=True) for at in addresses]
    try:
        for one in giving:
            one.stdout.readline()
        yield addresses
    finally:
        for one in giving:
            one.terminate()
            one.wait()


def fetch(program, addresses, utp):
    place = f'{folder}/fetched'
    # Only now, and so for all alike: a virtual machine gives back memory that has been free for a moment, and is slow to get it again.
    shutil.rmtree(place, ignore_errors=True)
    os.mkdir(place)
    began = time.monotonic()
    peer = subprocess.Popen(program('81.2.3.1', place, *addresses, utp=utp), stdout=subprocess.DEVNULL)
    patience = threading.Timer(PATIENCE, peer.kill)
    patience.start()
    _, status, used = os.wait4(peer.pid, 0)
    patience.cancel()
    took = time.monotonic() - began
    peer.returncode = status
    if took > PATIENCE:
        raise TimeoutError(f'gave up after {PATIENCE} s')
    if status or not filecmp.cmp(source, f'{place}/file', shallow=False):
        raise ValueError('the file is another one')
    return took, used.ru_utime + used.ru_stime, used.ru_maxrss / 1024


def make(mib):
    with open(source, 'wb') as file:
        for _ in range(mib):
            file.write(os.urandom(1 << 20))
    if os.path.exists(f'{source}.torrent'):
        os.remove(f'{source}.torrent')
    subprocess.run([STARLING, 'torrent', 'create', source, '--output', f'{source}.torrent', '--piece-size', '1MiB'], check=True, capture_output=True)


def row(name, mib, runs):
    def text(all, digits):
        return f'{statistics.median(all):.{digits}f} ({min(all):.{digits}f}–{max(all):.{digits}f})'
    speeds, cpu, memory = ([mib * 1.048576 / took for took, _, _ in runs], [c for _, c, _ in runs], [m for _, _, m in runs])
    print(f'{name:36}{text(speeds, 0):>18}{text(cpu, 1):>22}{text(memory, 0):>20}', flush=True)
    return speeds, memory


def aim(what, measured, wanted):
    print(f'{"met" if measured >= wanted else "NOT met":9}{what}: {measured:.2f}, wanted {wanted}')
    return measured >= wanted


try:
    make(MIB)
    print(f'{MIB} MiB, {REPETITIONS} repetitions, load {os.getloadavg()[0]:.1f}; median (least–most)')
    print(f'{"":36}{"MB/s":>18}{"CPU of the peer, s":>22}{"its memory, MiB":>20}')
    measured = {}
    # All that is compared takes turns: a shared machine changes its speed within minutes.
    results = {(program, seeds): [] for seeds in (1, 4) for program in (libtorrent, starling, 'warm')}
    with seeding(starling, 4, first=6) as warm:
        # Until each seed has given the file twice, its compiler takes turns with who fetches.
        for at in 2 * warm:
            fetch(starling, [at], '')
        for _ in range(REPETITIONS):
            for (program, seeds), runs in results.items():
                runs.append(fetch(starling, warm[:seeds], '') if program == 'warm' else run(program, seeds))
    for (program, seeds), runs in results.items():
        name = '… warm' if program == 'warm' else program.__name__
        measured[program, seeds] = row(f'{name}, {seeds} {"seed" if seeds == 1 else "seeds"}', MIB, runs)
    # Starling speaks uTP with those who let no connection in.
    subprocess.run(['nft', NO_TCP], check=True)
    pairs = {pair: [] for pair in [(libtorrent, libtorrent), (starling, libtorrent), (libtorrent, starling), (starling, starling)]}
    for (giving, fetching), runs in pairs.items():
        name = f'uTP, {giving.__name__} to {fetching.__name__}'
        mib, times = (UTP_MIB, 1) if libtorrent in (giving, fetching) else (MIB, REPETITIONS)
        make(mib)
        try:
            for _ in range(times):
                runs.append(run(giving, 1, fetching, 'utp'))
            measured[giving, fetching] = row(name, mib, runs)
        except TimeoutError as slow:
            print(f'{name:36}{slow}', flush=True)
finally:
    shutil.rmtree(folder)

one, four = (statistics.median(measured[starling, seeds][0]) for seeds in (1, 4))
warm_one, warm_four = (statistics.median(measured['warm', seeds][0]) for seeds in (1, 4))
by_utp = statistics.median(measured.get((starling, starling), [[0]])[0])
sys.exit(not all([
    aim("one seed, over libtorrent's best run", one / max(measured[libtorrent, 1][0]), 1.1),
    aim("four seeds, over libtorrent's best run with one", four / max(measured[libtorrent, 1][0]), 0.99),
    aim('four seeds, over one', four / one, 0.9),
    aim('four warm seeds, over one', warm_four / warm_one, 0.9),
    aim('256 MB, over the most memory', 256e6 / (max(measured[starling, 1][1] + measured[starling, 4][1]) * 2 ** 20), 1),
    aim('MB/s by uTP, Starling to Starling', by_utp, 57)]))
