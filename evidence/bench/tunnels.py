"""The measurements of evidence/bench/tunnels. This process is both the client and the target server."""

import json
import os
import socket
import statistics
import subprocess
import sys
import threading
import time

from waiting import expect, until

STARLING, WORK, ROUNDS, FIGURES = sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4]
BYTES = 1 << 30
CONNECTIONS = 1000
TARGET, STARLING_PORT, KUBO_PORT, ORDINARY_PORT = 7000, 7001, 7002, 7003
DOWNLOAD, ECHO = b'd', b'e'
BLOCK = bytes(1 << 20)


def serve(connection: socket.socket) -> None:
    """The first byte selects an endless download or an echo."""
    with connection:
        try:
            if connection.recv(1) == DOWNLOAD:
                while True:
                    connection.sendall(BLOCK)
            while data := connection.recv(65536):
                connection.sendall(data)
        except OSError:
            pass  # The client has what it wanted.


def accept(server: socket.socket) -> None:
    while True:
        threading.Thread(target=serve, args=(server.accept()[0],), daemon=True).start()


def connect(port: int, kind: bytes) -> socket.socket:
    connection = socket.create_connection(('127.0.0.1', port), timeout=30)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    connection.sendall(kind)
    return connection


def receive(connection: socket.socket, count: int) -> None:
    buffer = bytearray(min(count, len(BLOCK)))
    while count > 0:
        received = connection.recv_into(buffer, min(count, len(buffer)))
        if received == 0:
            raise ConnectionError('the connection ended early')
        count -= received


def round_trip(connection: socket.socket, count: int) -> float:
    began = time.perf_counter()
    connection.sendall(BLOCK[:count])
    receive(connection, count)
    return time.perf_counter() - began


def start_starling(port: int, *options: str) -> list[subprocess.Popen]:
    expose = subprocess.Popen([STARLING, 'expose', str(TARGET), '--name', 'bench', '--public', '--listen', '/ip4/127.0.0.1/tcp/0', '--json'],
                              stdout=open(f'{WORK}/expose{port}', 'w'), stderr=subprocess.DEVNULL)
    until('expose', lambda: '\n' in open(f'{WORK}/expose{port}').read())
    address = json.loads(open(f'{WORK}/expose{port}').readline())['addrs'][0]
    forward = subprocess.Popen([STARLING, 'forward', address, 'bench', '--local', str(port), *options],
                               stdout=open(f'{WORK}/forward{port}', 'w'), stderr=subprocess.DEVNULL)
    until('forward', lambda: '\n' in open(f'{WORK}/forward{port}').read())
    return [expose, forward]


def kubo_environment(node: int) -> dict[str, str]:
    return dict(os.environ, IPFS_PATH=f'{WORK}/kubo{node}', IPFS_TELEMETRY='off')


def ipfs(node: int, *arguments: str) -> str:
    return subprocess.check_output(('ipfs',) + arguments, env=kubo_environment(node), text=True)


def start_kubo() -> list[subprocess.Popen]:
    daemons = []
    for node in (1, 2):
        ipfs(node, 'init', '--profile', 'test')
        ipfs(node, 'config', '--json', 'Experimental.Libp2pStreamMounting', 'true')
        ipfs(node, 'config', '--json', 'Addresses.Swarm', f'["/ip4/127.0.0.1/tcp/{4000 + node}"]')
        log = f'{WORK}/kubo{node}.log'
        daemons.append(subprocess.Popen(['ipfs', 'daemon'], env=kubo_environment(node), stdout=open(log, 'w'), stderr=subprocess.STDOUT))
        until('Kubo', lambda: 'Daemon is ready' in open(log).read())
    server = ipfs(1, 'id', '-f', '<id>')
    ipfs(1, 'p2p', 'listen', '/x/bench', f'/ip4/127.0.0.1/tcp/{TARGET}')
    ipfs(2, 'swarm', 'connect', f'/ip4/127.0.0.1/tcp/4001/p2p/{server}')
    ipfs(2, 'p2p', 'forward', '/x/bench', f'/ip4/127.0.0.1/tcp/{KUBO_PORT}', f'/p2p/{server}')
    return daemons


def throughput(port: int) -> float:
    began = time.perf_counter()
    with connect(port, DOWNLOAD) as connection:
        receive(connection, BYTES)
    return BYTES / (time.perf_counter() - began) / 1e6


def many_connections(port: int) -> int:
    """Returns how many connections were open at once and echoed 16 KiB twice."""
    connections = []
    try:
        for _ in range(CONNECTIONS):
            connections.append(connect(port, ECHO))
            round_trip(connections[-1], 16384)
        for connection in connections:
            round_trip(connection, 16384)
        return len(connections)
    except OSError:
        return len(connections) - 1
    finally:
        for connection in connections:
            connection.close()


def peak_rss_mb(process: subprocess.Popen) -> int:
    line = next(line for line in open(f'/proc/{process.pid}/status') if line.startswith('VmHWM'))
    return int(line.split()[1]) * 1024 // 1_000_000


def longest_round_trip_ms(port: int) -> float:
    with connect(port, DOWNLOAD), connect(port, ECHO) as connection:
        end = time.perf_counter() + 2
        longest = 0.0
        while time.perf_counter() < end:
            longest = max(longest, round_trip(connection, 1))
        return longest * 1000


def main() -> None:
    threading.Thread(target=accept, args=(socket.create_server(('127.0.0.1', TARGET), backlog=4096),), daemon=True).start()
    sides = {'Kubo': (KUBO_PORT, start_kubo()), 'Starling': (STARLING_PORT, start_starling(STARLING_PORT)),
             'Starling, not resumable': (ORDINARY_PORT, start_starling(ORDINARY_PORT, '--resume-timeout', '0s'))}
    rates: dict[str, list[float]] = {name: [] for name in sides}
    for _ in range(1 + ROUNDS):
        for name, (port, _processes) in sides.items():
            rates[name].append(throughput(port))
    print(ipfs(1, 'version').strip())
    print('| | first GiB, MB/s | later ones, MB/s | connections at once | peak RSS of each end, MB | longest round trip beside a stalled reader |')
    figures = {}
    for name, (port, processes) in sides.items():
        stalled = longest_round_trip_ms(port)
        count = many_connections(port)
        rss = [peak_rss_mb(process) for process in processes]
        warm = rates[name][1:]
        figures[name] = (statistics.median(warm), count, max(rss), stalled)
        print(f'| {name} | {rates[name][0]:.0f} | {statistics.median(warm):.0f} ({min(warm):.0f}–{max(warm):.0f}) | {count} '
              f'| {rss[0]} / {rss[1]} | {stalled:.0f} ms |')
    rate, count, most_rss, stalled = figures['Starling']
    expect(count == CONNECTIONS, f'Starling carried only {count} connections at once')
    with open(FIGURES, 'w') as out:
        print(int(100 * rate / figures['Kubo'][0]), most_rss, round(stalled),
              int(100 * rate / figures['Starling, not resumable'][0]), file=out)


main()
