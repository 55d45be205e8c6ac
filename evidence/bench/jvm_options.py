"""The measurements of ./jvm-options."""
import argparse
import contextlib
import json
import os
import pathlib
import random
import re
import resource
import shutil
import statistics
import subprocess
import time

STARLING = os.environ['STARLING']
LAUNCHER = pathlib.Path(STARLING).parent / 'launcher'
DATA = pathlib.Path('/dev/shm')
FILE = DATA / 'file'
RECEIVED = DATA / 'received'
mebibytes = 1024


def run(*arguments):
    """Runs a command to its end and returns its wall-clock time in seconds."""
    began = time.perf_counter()
    # A timeout in subprocess.run would poll, which is too coarse for commands that take 50 ms.
    subprocess.run(['timeout', '300', STARLING, *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                   stderr=subprocess.DEVNULL, check=True)
    return time.perf_counter() - began


@contextlib.contextmanager
def serving(field, *arguments):
    """Runs a command in the background and yields the value of the first JSON field with the given name."""
    with subprocess.Popen([STARLING, *arguments, '--json'], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL, text=True) as process:
        try:
            yield next(event[field] for event in map(json.loads, process.stdout) if field in event)
        finally:
            process.terminate()


def make_file():
    if not FILE.exists():
        FILE.write_bytes(os.urandom(1 << 20) * mebibytes)


def receive(*arguments):
    shutil.rmtree(RECEIVED, ignore_errors=True)
    RECEIVED.mkdir()
    return run(*arguments, '--output', f'{RECEIVED}/')


# Each workload yields a function that runs it once and returns the time that the user waits.

@contextlib.contextmanager
def command(*arguments):
    yield lambda: run(*arguments)


@contextlib.contextmanager
def ping():
    with serving('addrs', 'host', '--listen', '/ip4/127.0.0.1/tcp/0') as addresses:
        yield lambda: run('ping', addresses[0], '-n', '1')


@contextlib.contextmanager
def perf(listen):
    def once():
        with serving('addrs', 'host', '--perf', '--listen', listen) as addresses:
            return run('perf', addresses[0], '--upload', f'{mebibytes}MiB', '--download', '0')
    yield once


@contextlib.contextmanager
def send():
    servers = ['--relay-url', 'ws://127.0.0.1:4000/v1', '--transit-helper', 'tcp:127.0.0.1:4001']

    def once():
        with serving('code', 'send', str(FILE), *servers) as code:
            return receive('get', code, '--yes', *servers)
    make_file()
    with serving('event', 'seed', '--listen', '127.0.0.1:0', '--mailbox', '4000', '--transit', '4001'):
        yield once


@contextlib.contextmanager
def torrent():
    options = [f'{FILE}.torrent', '--host', '127.0.0.1', '--port', '0', '--no-dht']

    def once():
        with serving('port', 'torrent', 'seed', '--files', str(FILE), *options) as port:
            return receive('torrent', 'get', '--peer', f'127.0.0.1:{port}', *options)
    make_file()
    run('torrent', 'create', str(FILE), '--output', f'{FILE}.torrent')
    yield once


# For each workload: how to run it, the command line that selects its profile, and how many runs make one round.
WORKLOADS = {
    'version': (lambda: command('--version'), '--version', 10),
    'help': (lambda: command('--help'), '--help', 5),
    'ping': (ping, 'ping', 5),
    'perf': (lambda: perf('/ip4/127.0.0.1/tcp/0'), 'perf', 1),
    'quic': (lambda: perf('/ip4/127.0.0.1/udp/0/quic-v1'), 'perf', 1),
    'send': (send, 'get', 1),
    'torrent': (torrent, 'torrent get', 1),
    'simulate': (lambda: command('simulate', 'flood', '--peers', '1000000', '--seed', '1'), 'simulate', 1),
}


def profile(command_line, variable):
    """Returns the words of a variable that the launcher sets for a command."""
    script = f'. "$1"; select_profile {command_line}; echo {variable}'
    return subprocess.check_output(['bash', '-c', script, '_', LAUNCHER / 'profiles.sh'], text=True).split()


def paragraphs(command_line):
    """Returns the file and the text of each optional paragraph that the launcher uses for a command."""
    files = [LAUNCHER / 'jvm' / f'{name}.args' for name in ['common', *profile(command_line, '$argument_files')]]
    return [(file, text) for file in files for text in file.read_text().split('\n\n')
            if '\n-' in text and not text.startswith('# Required')]


@contextlib.contextmanager
def replaced(file, old, new):
    whole = file.read_text()
    if old not in whole:
        raise ValueError(f'{file} does not contain {old!r}; update this benchmark')
    file.write_text(whole.replace(old, new))
    try:
        yield
    finally:
        file.write_text(whole)


def without(paragraph):
    return replaced(*paragraph, '') if paragraph else contextlib.nullcontext()


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def sample(name, rounds, variants, applied):
    """Runs a workload in each variant, in random order. Returns the samples of wall-clock and CPU time, and their medians."""
    workload, _, runs = WORKLOADS[name]
    samples = {variant: [] for variant in variants}
    order = random.Random(1)
    with workload() as once:
        once()
        for _ in range(rounds * runs):
            for variant in order.sample(variants, len(variants)):
                with applied(variant):
                    cpu = cpu_seconds()
                    samples[variant].append((once(), cpu_seconds() - cpu))
    return samples, {variant: [statistics.median(column) for column in zip(*rows)] for variant, rows in samples.items()}


def forced(assignments):
    """Overrides the launcher's choice of the cache and the jars."""
    return replaced(LAUNCHER / 'profiles.sh', 'jars=$2\n', f'jars=$2 {assignments}\n')


@contextlib.contextmanager
def not_prelinked(cache):
    """Points the launcher to a build whose prelinked jars are the plain ones, and trains the cache for them once."""
    built, plain = LAUNCHER.parent / 'apps/target/starling', LAUNCHER.parent / 'plain'
    if not plain.exists():
        shutil.copytree(built / 'lib', plain / 'prelinked')
        shutil.copy(built / 'built', plain)
        shutil.copy(built / 'built', plain / 'prelinked')
    with replaced(LAUNCHER / 'layout.sh', '$root/apps/target/starling', '$root/plain'):
        subprocess.run([LAUNCHER / 'train', cache], check=True)
        yield


def measure_caches(name, rounds):
    cache, = profile(WORKLOADS[name][1], '$cache')
    variants = {
        f'its cache ({cache})': contextlib.nullcontext,
        'the general cache': lambda: forced('cache=general jars=${2/host/standard}'),
        'no cache': lambda: forced('cache=none'),
        'its cache, not prelinked': lambda: not_prelinked(cache),
    }
    _, medians = sample(name, rounds, list(variants), lambda variant: variants[variant]())
    print(f'\n{name}: medians of {rounds * WORKLOADS[name][2]} runs')
    for variant, (wall, cpu) in medians.items():
        print(f'{wall * 1000:7.0f} ms, CPU {cpu * 1000:6.0f} ms  {variant}', flush=True)


def measure(name, rounds, only):
    variants = [None, *(paragraph for paragraph in paragraphs(WORKLOADS[name][1]) if re.search(only, paragraph[1]))]
    samples, medians = sample(name, rounds, variants, without)
    wall, cpu = medians[None]
    times = [row[0] for row in samples[None]]
    print(f'\n{name}: {wall * 1000:.0f} ms ({min(times) * 1000:.0f} to {max(times) * 1000:.0f}), CPU {cpu * 1000:.0f} ms; '
          f'medians of {len(times)} runs. Change in time and CPU without:')
    for variant in variants[1:]:
        file, text = variant
        options = [word for line in text.splitlines() if line.startswith('-') for word in line.split()
                   if 'Unlock' not in word and 'quiet' not in word]
        print(f'{medians[variant][0] / wall - 1:+7.1%} {medians[variant][1] / cpu - 1:+7.1%}  {file.stem}: {options[0][:70]}', flush=True)


def main():
    global mebibytes
    parser = argparse.ArgumentParser(prog='evidence/bench/jvm-options')
    parser.add_argument('--rounds', type=int, default=5)
    parser.add_argument('--mebibytes', type=int, default=mebibytes)
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument('--only', default='')
    mode.add_argument('--caches', action='store_true')
    parser.add_argument('workloads', nargs='*', metavar='WORKLOAD')
    arguments = parser.parse_args()
    mebibytes = arguments.mebibytes
    for name in arguments.workloads:
        if name not in WORKLOADS:
            parser.error(f'there is no workload "{name}"; choose from {", ".join(WORKLOADS)}')
    for name in arguments.workloads or WORKLOADS:
        if arguments.caches:
            measure_caches(name, arguments.rounds)
        else:
            measure(name, arguments.rounds, arguments.only)


if __name__ == '__main__':
    main()
