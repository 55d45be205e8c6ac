"""Starts and measures the programs of evidence/bench/links on the hosts a and b of wan.sh."""

import atexit
import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

from waiting import expect, until

STARLING = os.environ['STARLING']
A, B = os.environ['WAN_A'], os.environ['WAN_B']
HTTP_PORT = 8000
# The files stay in memory, so that no disk limits a transfer.
FOLDER = Path(tempfile.mkdtemp(dir='/dev/shm'))
atexit.register(shutil.rmtree, FOLDER)


def on(host: str, *command) -> list[str]:
    return ['ip', 'netns', 'exec', host, *map(str, command)]


def run(host: str, *command, **options) -> str:
    result = subprocess.run(on(host, *command), capture_output=True, text=True, **{'timeout': 120, **options})
    expect(result.returncode == 0, f'{command[:3]} exited with {result.returncode}: {result.stdout[-500:]} {result.stderr[-1000:]}')
    return result.stdout


class Process:
    """A background process with its output in a file. It ends with its `with` block, or else with this script."""

    def __init__(self, host: str, *command, **options):
        with tempfile.NamedTemporaryFile(dir=FOLDER, delete=False) as log:
            self.log = Path(log.name)
            self.child = subprocess.Popen(on(host, *command), stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options)
        atexit.register(self.stop)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def stop(self) -> None:
        self.child.terminate()
        try:
            self.child.wait(10)
        except subprocess.TimeoutExpired:
            self.child.kill()
            self.child.wait()

    def output(self) -> str:
        return self.log.read_text(errors='replace')

    def prints(self, pattern: str, seconds: float = 60) -> str:
        """Waits until the output matches, and returns the match."""
        def found():
            ended = self.child.poll() is not None
            match = re.search(pattern, self.output())
            expect(match or not ended, f'{self.child.args[4:7]} ended without printing {pattern}: {self.output()[-1000:]}')
            return match
        return until(f'{self.child.args[4:7]} prints {pattern}', found, seconds)[0]

    def cpu_seconds(self) -> float:
        fields = Path(f'/proc/{self.child.pid}/stat').read_text().rsplit(')', 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf('SC_CLK_TCK')

    def rss_mb(self) -> float:
        return int(re.search(r'VmRSS:\s*(\d+)', Path(f'/proc/{self.child.pid}/status').read_text())[1]) * 1024 / 1e6


def starling(host: str, *arguments) -> Process:
    """Starts a server, and waits until it listens."""
    server = Process(host, STARLING, *arguments, '--json')
    server.prints('"listening".*\n')
    return server


def peer_id(server: Process) -> str:
    return server.prints('12D3Koo[A-Za-z0-9]+')


def java(program: str, *arguments) -> list:
    """Returns the command for a Java program of this folder."""
    return [os.environ['JAVA'], '-XX:+UseSerialGC', '--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow',
            '-Dio.netty.leakDetection.level=disabled', '-cp', f'{os.environ["STARLING_JARS"]}/*', Path(__file__).with_name(program),
            *arguments]


def address(ip: str, transport: str, port: int = 4001) -> str:
    return f'/ip4/{ip}/tcp/{port}' if transport == 'TCP' else f'/ip4/{ip}/udp/{port}/quic-v1'


def perf_host(host: str = 'b') -> Process:
    return starling(host, 'host', '--perf', '--dht', 'off', '--listen', address('0.0.0.0', 'TCP'), '--listen', address('0.0.0.0', 'QUIC'))


def await_port(host: str, port: int) -> None:
    until(f'port {port} is bound', lambda: run(host, 'ss', '-Hltn', f'sport = :{port}'))


def sample(size: int) -> Path:
    """Creates the file that is transferred. Its content is random, because croc compresses."""
    with open(FOLDER / 'sample', 'wb') as out:
        for at in range(0, size, 1 << 20):
            out.write(os.urandom(min(1 << 20, size - at)))
    return FOLDER / 'sample'


def web_server() -> Process:
    """The server leaves the closing to the client, because Kubo's tunnel loses the data in flight when the server closes."""
    server = Process('b', 'python3', '-m', 'http.server', '--protocol', 'HTTP/1.1', '--directory', FOLDER, HTTP_PORT)
    await_port('b', HTTP_PORT)
    return server


def curl(ip: str, port: int = HTTP_PORT, output='/dev/null') -> list:
    return ['curl', '-sSf', '--noproxy', '*', '-o', output, f'http://{ip}:{port}/sample']


def received_bytes() -> int:
    """Returns the bytes that the link has delivered to host a, with their headers."""
    return int(run('a', 'cat', '/sys/class/net/wan/statistics/rx_bytes'))


def await_quiet_link() -> None:
    """Waits until the packets of the previous transfer have left the link."""
    def quiet():
        before = received_bytes()
        time.sleep(0.3)
        return received_bytes() - before < 10_000
    until('the link is quiet', quiet)


def firewall(host: str, rules: str) -> None:
    """Installs nftables chains until this script ends."""
    run(host, 'nft', '-f', '-', input=f'table inet bench {{\n{rules}\n}}')
    atexit.register(run, host, 'nft', 'delete table inet bench')


class Kubo(Process):
    """A Kubo daemon that contacts nobody by itself."""

    def __init__(self, host: str, listen: list[str], **settings):
        self.host = host
        self.environment = dict(os.environ, IPFS_PATH=tempfile.mkdtemp(dir=FOLDER), IPFS_TELEMETRY='off')
        self.ipfs('init', '--profile', 'test')
        file = Path(self.environment['IPFS_PATH'], 'config')
        config = json.loads(file.read_text())
        config['Addresses']['Swarm'] = listen
        config['Experimental']['Libp2pStreamMounting'] = True
        config['Routing']['Type'] = 'none'
        for section, values in settings.items():
            config.setdefault(section, {}).update(values)
        file.write_text(json.dumps(config))
        self.id = config['Identity']['PeerID']
        super().__init__(host, 'ipfs', 'daemon', env=self.environment)
        self.prints('Daemon is ready')

    def ipfs(self, *arguments) -> str:
        return run(self.host, 'ipfs', *arguments, env=self.environment)


def kubo_tunnel(host: str, server_ip: str, port: int) -> tuple[Kubo, Kubo]:
    """Forwards a port of the host's loopback to the web server on b, over QUIC."""
    server, client = Kubo('b', [address('0.0.0.0', 'QUIC', 4011)]), Kubo(host, [address('0.0.0.0', 'QUIC', 4012)])
    server.ipfs('p2p', 'listen', '/x/bench', address('127.0.0.1', 'TCP', HTTP_PORT))
    client.ipfs('swarm', 'connect', f'{address(server_ip, "QUIC", 4011)}/p2p/{server.id}')
    client.ipfs('p2p', 'forward', '/x/bench', address('127.0.0.1', 'TCP', port), f'/p2p/{server.id}')
    return server, client
