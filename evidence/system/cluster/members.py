"""The checks of ./run."""
import itertools, json, os, shutil, signal, subprocess, sys, tempfile, time

STARLING = os.environ['STARLING']
FILTER = sys.argv[1] if len(sys.argv) > 1 else ''
PATIENCE = 120
SWEEP = ['simulate', 'gossip', '--peers', '50000', '--runs', '60', '--json']
counts = {'passed': 0, 'failed': 0}
folder = tempfile.mkdtemp(prefix='members')
running = []


def member(*more):
    """Starts one and tells where it listens."""
    process = subprocess.Popen([STARLING, 'lab', 'member', '--listen', '127.0.0.1:0', '--threads', '1', '--json', *more],
                               stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    running.append(process)
    process.address = json.loads(process.stdout.readline())['address']
    return process


def say(*arguments, **options):
    return subprocess.run([STARLING, *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE, **options)


def expect(true, what):
    if not true:
        raise AssertionError(what)


def expect_same(alone, together):
    for number, (one, other) in enumerate(itertools.zip_longest(alone.splitlines(True), together.splitlines(True)), 1):
        expect(one == other, f'line {number} is {other!r}, and alone {one!r}')


def equal():
    first = member()
    second = member('--cluster', first.address)
    alone, both = say(*SWEEP), say(*SWEEP, '--cluster', second.address)
    expect('2 members lend 2 threads' in both.stderr, both.stderr)
    expect(alone.returncode == 0, alone.stderr)
    expect_same(alone.stdout, both.stdout)
    return f'{len(alone.stdout)} bytes'


def killed():
    first = member()
    second = member('--cluster', first.address)
    alone = say(*SWEEP)
    # Unbuffered, since communicate() reads the pipe itself and would miss what readline() has read ahead.
    sweep = subprocess.Popen([STARLING, *SWEEP, '--cluster', first.address], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                             stderr=subprocess.PIPE, bufsize=0)
    running.append(sweep)
    lines = [sweep.stdout.readline() for _ in range(10)]
    second.kill()
    rest, notes = sweep.communicate(timeout=PATIENCE)
    expect(f'the member at {second.address} has gone; its runs are done by others' in notes.decode(), notes.decode())
    expect_same(alone.stdout, b''.join([*lines, rest]).decode())
    return 'after 10 of 60 runs'


def interrupted():
    lender = member()
    sweep = subprocess.Popen([STARLING, *SWEEP, '--cluster', lender.address], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                             stderr=subprocess.DEVNULL, text=True)
    running.append(sweep)
    sweep.stdout.readline()
    began = time.monotonic()
    sweep.send_signal(signal.SIGINT)
    sweep.communicate(timeout=PATIENCE)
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
    return ''


def check(name, body):
    if FILTER not in name:
        return
    began = time.monotonic()
    try:
        said = body()
        counts['passed'] += 1
        print(f'ok    {name} ({time.monotonic() - began:.1f} s) {said}', flush=True)
    except Exception as error:
        counts['failed'] += 1
        print(f'FAIL  {name}: {type(error).__name__} {error}', flush=True)
    finally:
        for process in running:
            process.kill()
            process.wait()
        running.clear()


check('without --cluster nothing of Hazelcast is loaded', unloaded)
check('three machines print what one prints, byte for byte', equal)
check('so they do when one is killed in the middle', killed)
check('Ctrl-C ends a sweep, and its member serves the next', interrupted)
shutil.rmtree(folder)
print(f"{counts['passed']} passed, {counts['failed']} failed, 0 skipped")
sys.exit(counts['failed'] > 0)
