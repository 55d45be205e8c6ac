"""The checks of ./run."""
import json, os, re, signal, sys, tempfile, time

import harness
from harness import STARLING, check, finish

FILTER = sys.argv[1] if len(sys.argv) > 1 else ''
PROGRAM = os.path.join(os.path.dirname(os.path.abspath(__file__)), '../../../examples/compute/primes.wasm')
TIMEOUT = 240
VOLUNTEERS = int(os.environ.get('VOLUNTEERS', '8'))
folder = tempfile.mkdtemp(prefix='volunteers')


def start(name, *arguments):
    out = open(os.path.join(folder, name + '.out'), 'w')
    err = open(os.path.join(folder, name + '.err'), 'w')
    process = harness.start(STARLING, *arguments, '--json', stdout=out, stderr=err)
    process.name = name
    return process


def events(process):
    with open(os.path.join(folder, process.name + '.out')) as lines:
        return [json.loads(line) for line in lines if line.endswith('\n')]


def until(what, condition):
    harness.until(what, condition, TIMEOUT, interval=0.1)


def primes_below(limit):
    """How many there are up to each number."""
    sieve = bytearray([1]) * (limit + 1)
    sieve[0:2] = b'\0\0'
    for i in range(2, int(limit ** 0.5) + 1):
        if sieve[i]:
            sieve[i * i::i] = bytes(len(range(i * i, limit + 1, i)))
    total, result = 0, []
    for flag in sieve:
        total += flag
        result.append(total)
    return result


def inputs(name, count, step):
    place = os.path.join(folder, name)
    os.makedirs(place)
    for i in range(1, count + 1):
        with open(os.path.join(place, str(i)), 'w') as out:
            out.write(str(i * step))
    return place


def compare(results, count, step):
    known = primes_below(count * step)
    for i in range(1, count + 1):
        with open(os.path.join(results, str(i))) as text:
            found = text.read().strip()
        if found != str(known[i * step]):
            raise AssertionError(f'{found} primes up to {i * step}, not {known[i * step]}')


def compute(name, place):
    return start(name, 'compute', PROGRAM, '--inputs', place, '--out', place + '-results', '--cores', '0')


def address(submitter):
    """What it tells others to type."""
    def told():
        with open(os.path.join(folder, submitter.name + '.err')) as text:
            return re.search(r'--bootstrap (/\S+)\s', text.read())
    until('the submitter listens', told)
    return told()[1]


def results(place):
    try:
        return len([name for name in os.listdir(place + '-results') if name.isdigit()])
    except FileNotFoundError:
        return 0


def volunteer(i, submitter):
    return start(f'volunteer-{i}-{time.monotonic()}', 'volunteer', '--always', '--cores', '1',
                 '--bootstrap', address(submitter))


def half_and_the_submitter_are_killed():
    count, step = 20 * VOLUNTEERS, 32_000 // VOLUNTEERS
    place = inputs('numbers', count, step)
    # The submitter computes nothing itself, so every result is the volunteers'.
    first = compute('first', place)
    volunteers = [volunteer(i, first) for i in range(VOLUNTEERS)]
    until('everybody computes', lambda: all(any(e['event'] == 'job' for e in events(v)) for v in volunteers))
    until('a first result', lambda: results(place) >= 1)
    for one in volunteers[:VOLUNTEERS // 2]:
        one.kill()
    until('some results', lambda: results(place) >= 10)
    first.kill()
    first.wait()
    before = results(place)
    if before == count:
        raise AssertionError('everything was done before anybody was killed')
    second = compute('second', place)
    if second.wait(TIMEOUT) != 0:
        raise AssertionError(f'exit code {second.returncode}')
    compare(place + '-results', count, step)
    last = events(second)[-1]
    if (last['units'], last['done'], last['failed']) != (count, count, 0):
        raise AssertionError(last)
    # Two copies of each unit, what was under way at the restart, and in the end some more for those who have nothing to do.
    if last['computations'] > 2 * (count - before) + 4 * VOLUNTEERS:
        raise AssertionError(f'{last} although {before} were there')
    helped = [e for e in events(second) if e['event'] == 'helper']
    if not any(e['credit'] > 0 for e in helped) or any(e['caught'] for e in helped):
        raise AssertionError(f'who has helped after the restart: {helped}')
    last_one = volunteers[-1]
    last_one.send_signal(signal.SIGINT)
    if last_one.wait(10) != 130 or events(last_one)[-1]['event'] != 'summary':
        raise AssertionError(f'a volunteer ends with {last_one.returncode}')
    return f'{before} were there, {last["computations"]} computations for the other {count - before}'


check(f'{VOLUNTEERS // 2} of {VOLUNTEERS} volunteers and the submitter are killed: the job resumes, and every result is correct',
      half_and_the_submitter_are_killed, only=FILTER)
finish()
