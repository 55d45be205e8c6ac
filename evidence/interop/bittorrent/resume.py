"""The measurements of `./bench resume`. The counters of the loopback interface show how much is downloaded again."""
import filecmp, json, os, statistics, subprocess, sys, tempfile, time

from waiting import expect

STARLING = os.environ['STARLING']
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
    return subprocess.Popen([STARLING, *arguments, '--json'], stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0)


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


def killed(command_for, percent):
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


with open(source, 'wb') as made:
    for _ in range(MIB):
        made.write(os.urandom(PIECE))
subprocess.run([STARLING, 'torrent', 'create', source, '--output', f'{source}.torrent', '--piece-size', '1MiB'], check=True, capture_output=True)
for what, transfer in ('a torrent', by_torrent), ('a transfer by code', by_code):
    if FILTER in what:
        downloader = transfer()
        for point in 10, 50, 90:
            print(f'{what}, killed at {point} %: {killed(downloader, point)}', flush=True)
