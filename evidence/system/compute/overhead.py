"""The measurement of ./overhead."""
import os, subprocess, sys, tempfile, time

STARLING = os.environ['STARLING']
PROGRAM = os.path.join(os.path.dirname(os.path.abspath(__file__)), '../../../examples/compute/primes.wasm')
WANTED = 0.03
MINUTE = 60
ADDRESS = '/ip4/127.0.0.1/tcp/4511'
count = int(sys.argv[1]) if len(sys.argv) > 1 else 60
other, core = sorted(os.sched_getaffinity(0))[:2]


def on(where, *arguments):
    return subprocess.Popen(['taskset', '-c', str(where), STARLING, *arguments, '--json'],
                            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def measured(folder, begin):
    """Seconds to the first result, and from there on for each."""
    place = os.path.join(folder, 'inputs')
    os.makedirs(place)
    for i in range(count):
        with open(os.path.join(place, str(i)), 'w') as out:
            out.write('1000000')
    results = os.path.join(folder, 'results')
    began = time.time()
    running = begin(['compute', PROGRAM, '--inputs', place, '--out', results])
    if running[0].wait() != 0:
        sys.exit('not everything was computed')
    for one in running[1:]:
        one.terminate()
        one.wait()
    times = sorted(os.stat(os.path.join(results, str(i))).st_mtime for i in range(count))
    return times[0] - began, (times[-1] - times[0]) / (count - 1)


def alone(command):
    return [on(core, *command, '--local', '--cores', '1')]


def lent(command):
    return [on(other, *command, '--cores', '0', '--copies', '1', '--listen', ADDRESS),
            on(core, 'volunteer', '--always', '--cores', '1', '--bootstrap', ADDRESS)]


with tempfile.TemporaryDirectory() as folder:
    first, each = measured(os.path.join(folder, 'alone'), alone)
    first_lent, each_lent = measured(os.path.join(folder, 'lent'), lent)
print(f'alone: first result after {first:.2f} s, then {each * 1000:.0f} ms each')
print(f'lent:  first result after {first_lent:.2f} s, then {each_lent * 1000:.0f} ms each')
more = each_lent - each
share = more / MINUTE
print(f'A unit costs {more * 1000:.0f} ms more, {100 * share:.2f} % of one that takes a minute, wanted {100 * WANTED:.0f} %; '
      f'the first result comes {first_lent - first:.1f} s later, since a volunteer starts and connects')
sys.exit(share > WANTED)
