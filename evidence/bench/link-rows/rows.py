"""One row of evidence/bench/links: rows.py ROW [MBIT_PER_S]. It prints its figures and targets, and exits with 1 if it misses one."""

import filecmp
import json
import os
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from waiting import expect, until
from peers import (STARLING, A, B, FOLDER, HTTP_PORT, Kubo, Process, address, await_port, await_quiet_link, curl, firewall, java, kubo_tunnel,
                   peer_id, perf_host, received_bytes, run, sample, starling, web_server)

SECONDS = int(os.environ['LINKS_SECONDS'])
LOCAL_BYTES = int(os.environ['LINKS_MIB']) << 20
LINK_BYTES = min(int(sys.argv[2]) * 125_000 * SECONDS, 1 << 30) if len(sys.argv) > 2 else 0
TRANSPORTS = ('TCP', 'QUIC')
LOOPBACK = '127.0.0.1'
# Two programs that both saturate a link differ by this much from run to run.
EQUAL = 0.97
missed = []


def show(name: str, value: float, unit: str, note: str = '') -> float:
    print(f'{name:44}{value:9.2f} {unit} {note}'.rstrip(), flush=True)
    return value


def target(name: str, value: float, at_least: float = 0, at_most: float = float('inf')) -> None:
    met = at_least <= value <= at_most
    print(f'{"met" if met else "NOT met"}: {name} is {value:.2f}, {f"at least {at_least}" if at_least else f"at most {at_most}"} is wanted')
    if not met:
        missed.append(name)


def download(name: str, command: list, done=None, rate=None, **options) -> float:
    """Runs a command on a, and returns MB/s. The time runs from its start to its end, or until it prints `done`.

    `rate` reads the MB/s from its output instead. A command that takes too long is rated by the bytes that the link has delivered.
    """
    await_quiet_link()
    before, began = received_bytes(), time.monotonic()
    with Process('a', *command, **options) as client:
        try:
            if done:
                client.prints(done, 2 * SECONDS)
            else:
                expect(client.child.wait(2 * SECONDS) == 0, f'{name} failed: {client.output()[-1000:]}')
        except (subprocess.TimeoutExpired, TimeoutError):
            return show(name, (received_bytes() - before) / (time.monotonic() - began) / 1e6, 'MB/s', '(at most; it was stopped)')
        return show(name, rate(client.output()) if rate else LINK_BYTES / (time.monotonic() - began) / 1e6, 'MB/s')


def download_file(name: str, command: list, **options) -> float:
    """Like download, for a command that saves the sample in its working folder."""
    folder = Path(tempfile.mkdtemp(dir=FOLDER))
    began = time.monotonic()
    rate = download(name, command, cwd=folder, **options)
    if time.monotonic() - began < 2 * SECONDS:
        expect(filecmp.cmp(FOLDER / 'sample', folder / 'sample', shallow=False), f'{name}: the received file differs')
    shutil.rmtree(folder)
    return rate


def perf(to: str, size: int) -> list:
    return [STARLING, 'perf', to, '--upload', 0, '--download', size, '--json']


def perf_rate(output: str) -> float:
    result = next(json.loads(line) for line in output.splitlines() if '"downloadBytes"' in line)
    return result['downloadBytes'] / result['downloadSeconds'] / 1e6


def stream() -> None:
    sample(LINK_BYTES)
    web_server()
    kernel = download('curl (kernel TCP)', curl(B))
    daemons = kubo_tunnel('a', B, 7000)
    go = download('Kubo, QUIC', curl(LOOPBACK, 7000))
    for daemon in daemons:
        daemon.stop()
    perf_host()
    rates = {name: download(f'Starling, {name}', perf(address(B, name), LINK_BYTES), rate=perf_rate) for name in TRANSPORTS}
    target('QUIC over curl', rates['QUIC'] / kernel, at_least=0.9)
    target('QUIC over Kubo', rates['QUIC'] / go, at_least=EQUAL)


def tunnel() -> None:
    sample(LINK_BYTES)
    web_server()
    kernel = download('curl (kernel TCP)', curl(B))
    daemons = kubo_tunnel('a', B, 7000)
    go = [download(f'Kubo, {name} download', curl(LOOPBACK, 7000)) for name in ('first', 'second')]
    for daemon in daemons:
        daemon.stop()
    # The ticket names both transports, so the connection begins on QUIC, as it does between two configured machines.
    server = starling('b', 'expose', HTTP_PORT, '--name', 'bench', '--public', '--listen', address(B, 'TCP'), '--listen', address(B, 'QUIC'))
    client = Process('a', STARLING, 'forward', server.prints('(?<="ticket":")[a-z0-9]+'), 'bench', '--local', 7001, '--json')
    client.prints('"forwarding"')
    run('a', *curl(LOOPBACK, 7001), '--head')
    ours = [download(f'Starling, {name} download', curl(LOOPBACK, 7001)) for name in ('first', 'second')]
    target('Starling over curl', min(ours) / kernel, at_least=0.9)
    target('Starling over Kubo', min(ours) / max(go), at_least=EQUAL)


def fairness() -> None:
    # Neither flow may end early, and the content does not matter.
    with open(FOLDER / 'sample', 'wb') as sparse:
        sparse.truncate(1 << 40)
    web_server()
    perf_host()
    start = received_bytes()
    Process('a', *perf(address(B, 'QUIC'), 1 << 40))
    until('QUIC is running', lambda: received_bytes() - start > LINK_BYTES / SECONDS)
    before = received_bytes()
    with Process('a', *curl(B), '--max-time', SECONDS, '--write-out', 'bytes=%{size_download};') as kernel:
        kernel.child.wait()
        total = received_bytes() - before
        # A segment of 1,500 bytes has 1,448 of payload.
        share = int(kernel.prints(r'(?<=bytes=)\d+')) * 1500 / 1448 / total
    show('share of curl (kernel TCP)', 100 * share, '%')
    show('share of Starling, QUIC', 100 - 100 * share, '%')
    target('the smaller share', min(share, 1 - share), at_least=0.25)


def send() -> None:
    sample(LINK_BYTES)
    web_server()
    kernel = download_file('curl', curl(B, output='sample'))
    starling('b', 'seed', '--listen', f'{B}:9001', '--ephemeral', '--mailbox', 4000, '--transit', 4001, '--relay-rate', '4GiB')
    Process('b', 'croc', 'relay')
    await_port('b', 9009)
    os.environ.update(WORMHOLE_RELAY_URL=f'ws://{B}:4000/v1', WORMHOLE_TRANSIT_HELPER=f'tcp:{B}:4001', HOME=str(FOLDER),
                      CROC_SECRET='4321-sample-for-links')
    croc = ['croc', '--yes', '--relay', f'{B}:9009']
    programs = {
        'croc': ([*croc, 'send', '--no-local', 'sample'], lambda _code: croc),
        'magic-wormhole': (['wormhole', 'send', '--hide-progress', 'sample'],
                           lambda code: ['wormhole', 'receive', '--accept-file', '--hide-progress', code]),
        'Starling': ([STARLING, 'send', 'sample'], lambda code: [STARLING, 'get', '--yes', code])}
    rates = {}
    for name, (sending, getting) in programs.items():
        with Process('b', *sending, cwd=FOLDER) as sender:
            rates[name] = download_file(name, getting(sender.prints(r'[0-9]+(-[a-z]+){2,3}')))
    ours = rates.pop('Starling')
    target('Starling over curl', ours / kernel, at_least=0.85)
    target('Starling over the best other', ours / max(rates.values()), at_least=EQUAL)


def torrent(transport: str = 'tcp') -> None:
    file, metainfo = sample(LINK_BYTES), FOLDER / 'sample.torrent'
    run('b', STARLING, 'torrent', 'create', file, '--output', metainfo)
    if transport == 'utp':
        # Starling uses uTP with a peer that refuses TCP.
        firewall('a', 'chain out { type filter hook output priority 0; tcp dport 6881 reject with tcp reset; }')
    libtorrent = ['/usr/bin/python3', Path(__file__).with_name('libtorrent_peer.py')]
    own = [metainfo, '--port', 6881, '--no-dht', '--private', '--json']
    programs = {
        'libtorrent': ([*libtorrent, B, transport, metainfo, FOLDER], [*libtorrent, A, transport, metainfo, '.', B], 'seeding'),
        'Starling': ([STARLING, 'torrent', 'seed', *own, '--files', file], [STARLING, 'torrent', 'get', *own, '--peer', f'{B}:6881'],
                     '"received"')}
    rates = {}
    for name, (seeding, getting, done) in programs.items():
        with Process('b', *seeding) as seeder:
            seeder.prints('seeding')
            rates[name] = download_file(name, getting, done=done)
    target('Starling over libtorrent', rates['Starling'] / rates['libtorrent'], at_least=EQUAL)


def relays(transport: str, ip: str):
    """Yields the name, the process and the circuit address of each relay on b. A Starling host on b is behind both."""
    at = address(ip, transport)
    for name in ('Kubo', 'Starling'):
        if name == 'Kubo':
            limits = {'Enabled': True, 'ConnectionDataLimit': 1 << 40, 'ConnectionDurationLimit': '1h'}
            server = Kubo('b', [at], Swarm={'RelayService': limits}, Internal={'Libp2pForceReachability': 'public'})
            relay = f'{at}/p2p/{server.id}'
        else:
            server = starling('b', 'seed', '--listen', f'{ip}:9001', '--ephemeral', '--relay', '--relay-quic', 4001, '--relay-rate', '4GiB')
            relay = f'{at if transport == "QUIC" else address(ip, transport, 9001)}/p2p/{peer_id(server)}'
        # The host's only listener is on loopback, which it does not offer for a direct connection.
        with server, starling('b', 'host', '--perf', '--dht', 'off', '--listen', address(LOOPBACK, 'TCP', 0), '--bootstrap', relay) as host:
            host.prints('p2p-circuit')
            yield name, server, f'{relay}/p2p-circuit/p2p/{peer_id(host)}'


def relay() -> None:
    for transport in TRANSPORTS:
        rates = {name: download(f'{name} as the relay, {transport}', perf(circuit, LINK_BYTES), rate=perf_rate)
                 for name, _server, circuit in relays(transport, B)}
        target(f'Starling over Kubo, {transport}', rates['Starling'] / rates['Kubo'], at_least=EQUAL)


def relay_cpu() -> None:
    # Kubo grants reservations only if it has a public address.
    ip = '11.9.1.1'
    run('b', 'ip', 'addr', 'replace', f'{ip}/32', 'dev', 'lo')
    for transport in TRANSPORTS:
        rates = {}
        for name, server, circuit in relays(transport, ip):
            # The first transfer warms up the JVM.
            run('b', *perf(circuit, LOCAL_BYTES), timeout=600)
            before = server.cpu_seconds()
            run('b', *perf(circuit, LOCAL_BYTES), timeout=600)
            rates[name] = show(f'{name} as the relay, {transport}', LOCAL_BYTES / 1e6 / (server.cpu_seconds() - before), 'MB per CPU second')
        target(f'Starling over Kubo, {transport}', rates['Starling'] / rates['Kubo'], at_least=1)


def ping() -> None:
    bare = [sys.executable, Path(__file__).with_name('bare_ping.py')]
    with Process('b', *bare, 'serve', 7001):
        await_port('b', 7001)
        show('bare TCP, download, same connection', float(run('a', *bare, 'ping', B, 7001, SECONDS // 2 + 1)), 'ms')
    perf_host()
    for transport in TRANSPORTS:
        for direction in ('download', 'upload'):
            await_quiet_link()
            same, separate = map(float, run('a', *java('LoadedPing.java', address(B, transport), direction, SECONDS // 2 + 1)).split())
            show(f'{transport}, {direction}, same connection', same, 'ms')
            show(f'{transport}, {direction}, separate connection', separate, 'ms')
            target('the ratio', same / separate, at_most=2)


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def cpu() -> None:
    per_gib = (1 << 30) / LOCAL_BYTES
    unit = 'CPU seconds per GiB, both ends'
    with open(FOLDER / 'sample', 'wb') as sparse:
        sparse.truncate(LOCAL_BYTES)
    web_server()
    daemons = kubo_tunnel('b', LOOPBACK, 7000)
    before = sum(daemon.cpu_seconds() for daemon in daemons)
    run('b', *curl(LOOPBACK, 7000), timeout=600)
    go = show('Kubo, QUIC (with two local TCP hops)', (sum(daemon.cpu_seconds() for daemon in daemons) - before) * per_gib, unit)
    for daemon in daemons:
        daemon.stop()
    with perf_host() as host:
        def transfer(name: str) -> float:
            began = host.cpu_seconds() + children_cpu_seconds()
            run('b', *perf(address(LOOPBACK, 'QUIC'), LOCAL_BYTES), timeout=600)
            return show(name, (host.cpu_seconds() + children_cpu_seconds() - began) * per_gib, unit)
        transfer('Starling, QUIC, new processes')
        new_client = transfer('Starling, QUIC, a new client')
    warm = show('Starling, QUIC, warm', float(run('b', *java('WarmQuic.java', LOCAL_BYTES), timeout=600)) * per_gib, unit)
    target('Starling over Kubo, warm', warm / go, at_most=0.6)
    target('Starling over Kubo, with a new client', new_client / go, at_most=0.9)


def floor() -> None:
    with open(FOLDER / 'sample', 'wb') as sparse:
        sparse.truncate(LOCAL_BYTES)
    web_server()
    daemons = kubo_tunnel('b', LOOPBACK, 7000)

    def kubo() -> float:
        before = sum(daemon.cpu_seconds() for daemon in daemons)
        run('b', *curl(LOOPBACK, 7000), timeout=600)
        return sum(daemon.cpu_seconds() for daemon in daemons) - before

    def packets(mode: str):
        return lambda: float(run('b', *java('PacketFloor.java', mode, 1452, LOCAL_BYTES), timeout=600))

    go, best = 'Kubo, QUIC (with two local TCP hops)', 'packets, segmentation and receive offload'
    programs = {go: kubo, best: packets('GRO'), 'packets, segmentation offload': packets('GSO'),
                'packets, sendmmsg and recvmmsg': packets('MMSG'), 'packets, sockets of the JDK': packets('JDK')}
    rounds = [[measure() * (1 << 30) / LOCAL_BYTES for measure in programs.values()] for _ in range(3)]
    medians = {name: show(name, statistics.median(values), 'CPU seconds per GiB, both ends', f'({min(values):.2f} to {max(values):.2f})')
               for name, values in zip(programs, zip(*rounds))}
    target('the floor over Kubo', medians[best] / medians[go], at_most=0.6)


def start() -> None:
    perf_host()
    times = {transport: [] for transport in TRANSPORTS}
    for _ in range(15):
        for transport, values in times.items():
            began = time.monotonic()
            run('b', STARLING, 'ping', address(LOOPBACK, transport), '-n', 1)
            values.append(1000 * (time.monotonic() - began))
    medians = {name: show(f'ping -n 1, {name}', statistics.median(values), 'ms') for name, values in times.items()}
    target('QUIC over TCP', medians['QUIC'] / medians['TCP'], at_most=1.5)


def reservations() -> None:
    count = int(os.environ['LINKS_RESERVATIONS'])
    # A connection to a local address comes from that address, and the relay limits the reservations of each.
    ips = [f'11.{10 + i // 250}.{i % 250}.1' for i in range(count // 100 + 1)]
    run('b', 'ip', '-batch', '-', input=''.join(f'addr replace {ip}/32 dev lo\n' for ip in ips))
    rss = {}
    for transport, port in (('TCP', 9001), ('QUIC', 10001)):
        with starling('b', 'seed', '--listen', '0.0.0.0:9001', '--ephemeral', '--relay', '--relay-max-reservations', count) as seed:
            before = seed.rss_mb()
            with Process('b', *java('Reservations.java', count, *[address(ip, transport, port) for ip in ips])) as clients:
                clients.prints('reserved', 900)
                rss[transport] = show(f'a seed with {count} reservations, {transport}', seed.rss_mb(), 'MB of RSS', f'({before:.0f} without)')
    target('the RSS in MB, TCP', rss['TCP'], at_most=400)
    target('QUIC over TCP', rss['QUIC'] / rss['TCP'], at_most=1.5)


def idle() -> None:
    host = starling('b', 'host')
    # The measurement is of a host that has been idle for this long.
    time.sleep(10)
    target('the RSS in MB', show('an idle host', host.rss_mb(), 'MB of RSS'), at_most=80)


ROWS = {'stream': stream, 'tunnel': tunnel, 'fairness': fairness, 'send': send, 'torrent': torrent, 'utp': lambda: torrent('utp'),
        'relay': relay, 'ping': ping, 'cpu': cpu, 'floor': floor, 'start': start, 'relay-cpu': relay_cpu,
        'reservations': reservations, 'idle': idle}
ROWS[sys.argv[1]]()
sys.exit(1 if missed else 0)
