"""The checks of ./run."""
import itertools, json, os, signal, subprocess, sys, tempfile, time

from harness import STARLING, check, expect, finish, start

FILTER = sys.argv[1] if len(sys.argv) > 1 else ''
TIMEOUT = 120
SWEEP = ['simulate', 'gossip', '--peers', '50000', '--runs', '60', '--json']
folder = tempfile.mkdtemp(prefix='members')


def member(*more):
    """Starts one and tells where it listens."""
    process = start(STARLING, 'lab', 'member', '--listen', '127.0.0.1:0', '--threads', '1', '--json', *more,
                    stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    process.address = json.loads(process.stdout.readline())['address']
    return process


def say(*arguments, **options):
    return subprocess.run([STARLING, *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT, **options)


def expect_same(alone, together):
    for number, (one, other) in enumerate(itertools.zip_longest(alone.splitlines(True), together.splitlines(True)), 1):
        expect(one == other, f'line {number} is {other!r}, and alone {one!r}')


def equal():
    first = member()
    second = member('--cluster', first.address)
    alone, both = say(*SWEEP), say(*SWEEP, '--cluster', second.address)
    expect('2 members offer 2 threads' in both.stderr, both.stderr)
    expect(alone.returncode == 0, alone.stderr)
    expect_same(alone.stdout, both.stdout)
    return f'{len(alone.stdout)} bytes'


def killed():
    first = member()
    second = member('--cluster', first.address)
    alone = say(*SWEEP)
    # Unbuffered, since communicate() reads the pipe itself and would miss what readline() has read ahead.
    sweep = start(STARLING, *SWEEP, '--cluster', first.address, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0)
    lines = [sweep.stdout.readline() for _ in range(10)]
    second.kill()
    rest, notes = sweep.communicate(timeout=TIMEOUT)
    expect(f'the member at {second.address} has left the cluster; its runs are done by others' in notes.decode(), notes.decode())
    expect_same(alone.stdout, b''.join([*lines, rest]).decode())
    return 'after 10 of 60 runs'


def interrupted():
    lender = member()
    sweep = start(STARLING, *SWEEP, '--cluster', lender.address, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    sweep.stdout.readline()
    began = time.monotonic()
    sweep.send_signal(signal.SIGINT)
    sweep.communicate(timeout=TIMEOUT)
    took = time.monotonic() - began
    expect(sweep.returncode == 130, f'exit code {sweep.returncode}')
    expect(say('simulate', 'gossip', '--peers', '100', '--cluster', lender.address).returncode == 0, 'the member is of no use any more')
    return f'{took:.1f} s'


def unloaded():
    log = os.path.join(folder, 'classes')
    for command in ['--version'], ['simulate', 'gossip', '--peers', '100', '--threads', '2'], ['lab', 'run', 'plumtree-cost']:
        options = os.environ | {'STARLING_JAVA_OPTS': f'-Xlog:class+load:file={log}'}
        expect(say(*command, env=options).returncode == 0, command)
        with open(log) as lines:
            loaded = lines.read()
        expect('dev.starling.cli.Starling' in loaded, 'the log of classes is empty')
        expect('com.hazelcast' not in loaded, f'{" ".join(command)} loads Hazelcast')


check('without --cluster nothing of Hazelcast is loaded', unloaded, only=FILTER)
check('three machines print what one prints, byte for byte', equal, only=FILTER)
check('so they do when one is killed in the middle', killed, only=FILTER)
check('Ctrl-C ends a sweep, and its member serves the next', interrupted, only=FILTER)
finish()
