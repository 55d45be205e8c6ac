"""Runs the workload in one JVM for each build: measure.py JAVA CLASSES SEEDS CLASS_PATH…

The JVMs take turns seed by seed, so that a change in the machine's load affects all of them alike. A JVM is stopped between
its turns, because its compiler would otherwise continue.
"""
import os
import signal
import subprocess
import sys
import time
from collections import Counter, defaultdict
from pathlib import Path


def cpu_ms(stat):
    fields = stat.rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) * 1000 / os.sysconf("SC_CLK_TCK")


class Build:
    def __init__(self, command):
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.process.send_signal(signal.SIGSTOP)
        self.totals = defaultdict(Counter)

    def clocks(self):
        folder = Path(f"/proc/{self.process.pid}")
        compiler = 0
        for thread in (folder / "task").iterdir():
            try:
                stat = (thread / "stat").read_text()
            except OSError:
                continue  # The thread has ended.
            compiler += cpu_ms(stat) if "CompilerThre" in stat else 0
        return Counter(wall=time.monotonic() * 1000, cpu=cpu_ms((folder / "stat").read_text()), compiler=compiler)

    def run(self, row, seeds):
        before = self.clocks()
        self.process.send_signal(signal.SIGCONT)
        print(*seeds, file=self.process.stdin, flush=True)
        hashes = self.process.stdout.readline().split()
        if len(hashes) != len(seeds):
            sys.exit(f"the workload failed for the seeds {list(seeds)}")
        self.process.send_signal(signal.SIGSTOP)
        self.totals[row] += self.clocks() - before + Counter(seeds=len(seeds))
        return hashes


def measure(builds, seeds):
    for seed in range(seeds):
        for build in builds:
            build.run("first" if seed == 0 else "warm-up" if seed < seeds // 2 else "warm", [seed])
    together = range(seeds, seeds + 2 * len(os.sched_getaffinity(0)))
    for build in builds:
        if build.run("parallel", together)[:1] != build.run("repeated", together[:1]):
            sys.exit(f"seed {seeds} has another trace when it runs beside other seeds")
    print(f"{'ms per seed':<20}{'elapsed':>10}{'CPU':>10}{'CPU without JIT':>18}")
    for row in "first", "warm", "parallel":
        for name, build in zip(("this", "other"), builds):
            wall, cpu, compiler = (build.totals[row][key] / build.totals[row]["seeds"] for key in ("wall", "cpu", "compiler"))
            print(f"{row:<10}{name:<10}{wall:>10.0f}{cpu:>10.0f}{cpu - compiler:>18.0f}")


def main(java, classes, seeds, *class_paths):
    options = ["-XX:-UseDynamicNumberOfCompilerThreads", *os.environ.get("JAVA_OPTIONS", "").split()]
    builds = [Build([java, *options, "-cp", f"{classes}:{path}", "Workload"]) for path in class_paths]
    try:
        measure(builds, int(seeds))
    finally:
        for build in builds:
            build.process.kill()


if __name__ == "__main__":
    main(*sys.argv[1:])
