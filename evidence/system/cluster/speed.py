"""The measurement of ./bench."""
import os, resource, statistics, subprocess, sys, time

STARLING = os.environ['STARLING']
WANTED = 1.8
ADDRESS = '127.0.0.1:4520'
pairs = int(sys.argv[1]) if len(sys.argv) > 1 else 1
command = sys.argv[2:] or ['simulate', 'gossip', '--peers', '10000', '--runs', '10000']
cores = sorted(os.sched_getaffinity(0))[:2]


def on(core, *arguments):
    return ['taskset', '-c', str(core), STARLING, *arguments, '--json']


def cpu():
    """Of processes that have ended."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def timed(*more):
    began = time.monotonic()
    done = subprocess.run(on(cores[0], *command, *more), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=True)
    return time.monotonic() - began, done.stdout


def with_member():
    member = subprocess.Popen(on(cores[1], 'lab', 'member', '--listen', ADDRESS), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    try:
        # It says where it listens.
        member.stdout.readline()
        return timed('--cluster', ADDRESS)
    finally:
        member.terminate()
        member.wait()


def apart():
    """The whole sweep on each core at once, by processes that know nothing of each other: what the machine gives."""
    began = time.monotonic()
    both = [subprocess.Popen(on(core, *command), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for core in cores]
    if any([one.wait() for one in both]):
        sys.exit('the sweep has failed')
    return (time.monotonic() - began) / 2


ratios = []
for pair in range(pairs):
    marks = [cpu()]
    alone, said = timed()
    marks.append(cpu())
    both, also = with_member()
    marks.append(cpu())
    if said != also:
        print('the results differ')
        sys.exit(1)
    ratios.append(alone / both)
    print(f'one member {alone:.1f} s, two {both:.1f} s: {ratios[-1]:.2f} times as fast'
          f' (CPU-seconds {marks[1] - marks[0]:.1f} and {marks[2] - marks[1]:.1f}, load {os.getloadavg()[0]:.1f});'
          f' two processes apart {alone / apart():.2f} times', flush=True)
median = statistics.median(ratios)
print(f'{" ".join(command)}: {median:.2f} times as fast on two members ({min(ratios):.2f} to {max(ratios):.2f}), wanted {WANTED}')
sys.exit(median < WANTED)
