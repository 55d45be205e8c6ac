"""The checks of ./trials."""
import filecmp, json, os, random, re, socket, statistics, struct, subprocess, sys, tempfile, threading, time

import harness
from harness import STARLING, check, expect, finish

KILLS = int(sys.argv[1]) if len(sys.argv) > 1 else 20
MIB = int(sys.argv[2]) if len(sys.argv) > 2 else 256
FILTER = sys.argv[3] if len(sys.argv) > 3 else ''
PIECE = 1 << 20
TIMEOUT = 120
# Heads of packets and messages, acknowledgements, handshakes.
OVERHEAD_SHARE, OVERHEAD_BYTES = 0.01, PIECE // 2
# The record of whole pieces beside NAME.part: a head, then four bytes for each.
RECORD_HEAD = 32
MEETING = ['--relay-url', 'ws://127.0.0.1:4000/v1', '--transit-helper', 'none']

folder = tempfile.mkdtemp(dir='/dev/shm')
source = f'{folder}/file'


def start(*arguments):
    return harness.start(STARLING, *arguments, '--json', stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0)


def event(process, name):
    for line in process.stdout:
        if json.loads(line)['event'] == name:
            return json.loads(line)
    raise AssertionError(f'it ended without saying {name}: {process.stderr.read().decode()}')


def finished(process, place):
    """Its notes, once it has ended well."""
    _, notes = process.communicate(timeout=TIMEOUT)
    expect(process.returncode == 0, notes.decode())
    expect(filecmp.cmp(source, f'{place}/file', shallow=False), 'the file is another one')
    return notes.decode()


def bytes_on_loopback():
    with open('/proc/net/dev') as lines:
        return next(int(line.split()[1]) for line in lines if line.split()[0] == 'lo:')


def whole_pieces(place):
    try:
        return max(0, os.path.getsize(f'{place}/file.part.has') - RECORD_HEAD) // 4
    except FileNotFoundError:
        return MIB if os.path.exists(f'{place}/file') else 0


def await_pieces(process, place, count):
    end = time.monotonic() + TIMEOUT
    while whole_pieces(place) < count:
        if process.poll() is not None and whole_pieces(place) < count:
            raise AssertionError(f'it ended with {process.returncode}: {process.stderr.read().decode()}')
        expect(time.monotonic() < end, f'no {count} pieces in {TIMEOUT} s')
        time.sleep(0.001)


def torrent(action, at, *more):
    return ['torrent', action, f'{source}.torrent', '--host', at, '--port', '50000', '--no-dht', '--private', *more]


def by_torrent():
    """Starts what gives the file, and returns what makes the command that fetches it."""
    event(start(*torrent('seed', '81.2.3.2', '--files', source)), 'seeding')
    return lambda place: torrent('get', '81.2.3.1', '--output', place, '--peer', '81.2.3.2:50000')


def by_code():
    start('seed', '--listen', '127.0.0.1:0', '--mailbox', '4000').stdout.readline()
    return lambda place: ['get', event(start('send', source, *MEETING), 'code')['code'], '--yes', '--output', place, *MEETING]


def killed(way, percent):
    command_for = way()
    late, again = [], []
    for _ in range(KILLS):
        with tempfile.TemporaryDirectory(dir=folder) as place:
            command = command_for(place)
            first = start(*command)
            await_pieces(first, place, MIB * percent // 100)
            first.kill()
            first.wait()
            had = whole_pieces(place)
            expect(had < MIB, 'it was done before it could be killed; take a larger file')
            before, began = bytes_on_loopback(), time.monotonic()
            second = start(*command)
            await_pieces(second, place, had + 1)
            late.append(time.monotonic() - began - had * PIECE / 1e9)
            finished(second, place)
            missing = (MIB - had) * PIECE
            again.append(bytes_on_loopback() - before - missing)
            expect(again[-1] <= missing * OVERHEAD_SHARE + OVERHEAD_BYTES, f'{again[-1]} bytes more than the {missing} that were missing')
    said = (f'{KILLS} times; a new piece after {statistics.median(late):.2f} s (at most {max(late):.2f}) and hashing at 1 GB/s;'
            f' at most {max(again) / 1e6:.1f} MB beyond what was missing')
    expect(max(late) <= 2, said)
    return said


def careless_seed(listener, connections):
    """Has every piece, lets everybody in, and breaks one block of a hundred (BEP 3)."""
    chance = random.Random(1)
    while True:
        try:
            connection, _ = listener.accept()
        except OSError:
            return
        connections.append(connection)
        with connection, connection.makefile('rb') as heard, open(source, 'rb') as file:
            try:
                greeting = heard.read(68)
                have = b'\xff' * (MIB // 8)
                connection.sendall(greeting[:20] + bytes(8) + greeting[28:48] + b'-XX0001-careless-one'
                                   + struct.pack('>IB', 1 + len(have), 5) + have + struct.pack('>IB', 1, 1))
                while length := heard.read(4):
                    message = heard.read(int.from_bytes(length, 'big'))
                    if message[:1] == b'\x06':
                        piece, begin, count = struct.unpack('>III', message[1:])
                        block = bytes(count) if chance.random() < 0.01 else os.pread(file.fileno(), count, piece * PIECE + begin)
                        connection.sendall(struct.pack('>IBII', 9 + count, 7, piece, begin) + block)
            except OSError:
                pass


def broken_blocks():
    command_for = by_torrent()
    connections = []
    with socket.create_server(('81.2.3.3', 50000)) as listener, tempfile.TemporaryDirectory(dir=folder) as place:
        threading.Thread(target=careless_seed, args=(listener, connections), daemon=True).start()
        notes = finished(start(*command_for(place), '--peer', '81.2.3.3:50000'), place)
    expect('81.2.3.3:50000 sent corrupt pieces and is banned' in notes, notes)
    expect('81.2.3.2' not in notes, notes)
    expect(len(connections) == 1, f'it was dialed {len(connections)} times')
    return re.search(r'\d+ pieces failed verification', notes).group() + ', those on their way to the disk included'


if MIB % 8:
    sys.exit(f'trials: MIB must be a multiple of 8, not {MIB}')
with open(source, 'wb') as made:
    for _ in range(MIB):
        made.write(os.urandom(PIECE))
subprocess.run([STARLING, 'torrent', 'create', source, '--output', f'{source}.torrent', '--piece-size', '1MiB'], check=True, capture_output=True)
for what, transfer in ('a torrent', by_torrent), ('a transfer by code', by_code):
    for point in 10, 50, 90:
        check(f'{what} resumes after kill -9 at {point} %', killed, transfer, point, only=FILTER)
check('a seeder that corrupts 1 % of its blocks is banned, and the file is correct', broken_blocks, only=FILTER)
finish()
