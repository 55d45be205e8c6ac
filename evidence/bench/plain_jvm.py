"""The measurements of ./plain-jvm."""
import contextlib
import os
import pathlib
import re
import resource
import statistics
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = ROOT / 'evidence/bench/requests/target'
WORK, BASELINE = map(pathlib.Path, sys.argv[1:3])
ROUNDS = int(sys.argv[3])
STARTS_PER_ROUND = 5
MEBIBYTES = (32, 224, 768)
TCP, QUIC = '/ip4/127.0.0.1/tcp/0', '/ip4/127.0.0.1/udp/0/quic-v1'

NATIVE = ['--enable-native-access=ALL-UNNAMED']
LAUNCHER = [*NATIVE, f'@{ROOT}/launcher/jvm/ciphers.args']


def recipe():
    """Reads the options from the guide, so that the benchmark tests what it recommends."""
    guide = (ROOT / 'docs/how-to/use-the-library.md').read_text()
    return re.search(r'^# starling\.args\n([^`]+)', guide, re.MULTILINE)[1].split()


def library(tree):
    jars = sorted((tree / 'apps/target/starling/lib').iterdir())
    return [str(jar) for jar in jars if re.match('starling-(core|nat|srp|libp2p|quic|host|groups|store|http|sockets|services)-|netty-|bcprov', jar.name)]


def grpc():
    return [jar for jar in (PROGRAMS / 'classpath').read_text().strip().split(':') if re.search('grpc|guava|perfmark|okio|kotlin|gson', jar)]


def java(jars, options, program, *arguments):
    class_path = ':'.join([str(WORK / 'programs.jar'), *jars])
    return [os.environ['JAVA'], '-Xlog:disable', *options, '-cp', class_path, f'dev.starling.requests.{program}', *map(str, arguments)]


@contextlib.contextmanager
def running(command, folder):
    """Starts a process in a folder, which holds its class archive, and yields it with its first line. It is killed afterwards."""
    folder.mkdir(exist_ok=True)
    log = folder / 'stderr'
    with log.open('w') as errors, subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, stderr=errors, text=True) as process:
        try:
            yield process, process.stdout.readline().strip() or sys.exit(f'A process has failed:\n{log.read_text()}')
        finally:
            process.kill()


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def table(headings, rows, rounds, measure):
    samples = {name: [] for name in rows}
    for _ in range(rounds):
        for name, row in rows.items():
            samples[name].append(measure(*row))
    print('| |', ' | '.join(headings), '|\n|---|' + '--:|' * len(headings))
    for name, runs in samples.items():
        print(f'| {name} |', ' | '.join(f'{statistics.median(column):,.0f}' for column in zip(*runs)), '|')
    print(flush=True)


def first_response(command, folder):
    cpu, began = cpu_seconds(), time.perf_counter()
    with running(command, folder):
        seconds = time.perf_counter() - began
    return 1000 * seconds, 1000 * (cpu_seconds() - cpu)


def start():
    pem, certificate = WORK / 'tls', WORK / 'tls.crt'
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=localhost',
                    '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', pem, '-out', certificate], check=True, capture_output=True)
    pem.write_text(pem.read_text() + certificate.read_text())
    starling = {'no options': (library(ROOT), []), 'the recipe': (library(ROOT), recipe()), BASELINE.name: (library(BASELINE), [])}
    rows = {}
    with contextlib.ExitStack() as servers:
        for name, kind, variants in ('TCP', TCP, starling), ('QUIC', QUIC, starling), ('grpc-java', 'grpc', {'no options': (grpc(), [])}):
            _, address = servers.enter_context(running(java(*variants['no options'], 'FirstResponse', kind, pem), WORK / name))
            for variant, jvm in variants.items():
                row = rows[f'{name}, {variant}'] = java(*jvm, 'FirstResponse', kind, pem, address), WORK / name / variant
                # This run warms up the server, and writes the recipe's class archive when it exits.
                training = ['-XX:+AutoCreateSharedArchive'] if variant == 'the recipe' else []
                with running(java(jvm[0], jvm[1] + training, 'FirstResponse', kind, pem, address), row[1]) as (client, _):
                    client.wait(120)
        table(['first response, ms', 'CPU, ms'], rows, ROUNDS * STARTS_PER_ROUND, first_response)


def starling_download(tree, options, security, listen):
    return java(library(tree), options, 'Download', security), listen


def bare_packets(options, mode):
    """Returns the row of the bound for QUIC: packets that the JDK's cipher protects, without a protocol."""
    class_path = ':'.join([str(WORK / 'floor'), *library(ROOT)])
    source = ROOT / 'evidence/bench/link-rows/PacketFloor.java'
    subprocess.run([f'{os.environ["JAVA_HOME"]}/bin/javac', '-cp', class_path, '-d', WORK / 'floor', source], check=True)
    return [os.environ['JAVA'], *options, '-cp', class_path, 'PacketFloor', mode, '1452'], 'send'


def download(command, listen):
    cpu = cpu_seconds()
    with running([*command, listen], WORK / 'server') as (_, address):
        with running([*command, address, *map(str, MEBIBYTES)], WORK / 'client') as (client, first):
            seconds = [float(first), *(float(client.stdout.readline()) for _ in MEBIBYTES[1:])]
    phases = [*zip(MEBIBYTES, seconds), (sum(MEBIBYTES), sum(seconds))]
    return *((size << 20) / 1e6 / elapsed for size, elapsed in phases), 1000 * (cpu_seconds() - cpu)


def bulk():
    rows = {}
    for name, *transport in ('QUIC', 'tls', QUIC), ('TCP with TLS', 'tls', TCP), ('TCP with Noise', 'noise', TCP):
        rows[f'{name}, {BASELINE.name}'] = starling_download(BASELINE, [], *transport)
        rows[f'{name}, no options'] = starling_download(ROOT, [], *transport)
        if name == 'QUIC':
            rows[f'{name}, native access'] = starling_download(ROOT, NATIVE, *transport)
        rows[f'{name}, the recipe'] = starling_download(ROOT, [option for option in recipe() if 'Shared' not in option], *transport)
        rows[f'{name}, launcher'] = starling_download(ROOT, LAUNCHER, *transport)
    rows['bare packets, no options'] = bare_packets([], 'JDK')
    rows['bare packets, native access'] = bare_packets(NATIVE, 'GRO')
    table(['first 32 MiB, MB/s', 'next 224 MiB', 'next 768 MiB', 'whole GiB', 'CPU, ms'], rows, ROUNDS, download)


if __name__ == '__main__':
    # A class archive cannot hold classes from a folder.
    subprocess.run([f'{os.environ["JAVA_HOME"]}/bin/jar', 'cf', WORK / 'programs.jar', '-C', PROGRAMS / 'classes', '.'], check=True)
    for part in sys.argv[4:]:
        {'start': start, 'bulk': bulk}[part]()
    print('load: %.2f %.2f %.2f' % os.getloadavg())
