"""Measures `starling chat --state` for chat-growth. Arguments: the launcher, a work folder, the number of lines, the result file."""
import os
import subprocess
import sys
from collections import namedtuple
from pathlib import Path

Cost = namedtuple("Cost", "rss_mb cpu_s written")


def chat(launcher, work, state, count, label):
    """Says `count` lines in a new process, prints its cost and returns it."""
    source = work / "lines"
    source.write_text("".join(f"line {i:07d}, as long as most in a chat\n" for i in range(count)))
    # The process writes to no file but its state, so the kernel's count of written bytes belongs to the state.
    with source.open() as lines:
        process = subprocess.Popen(
            [launcher, "chat", "growth", "--open", "--state", str(work / state), "--timeout", "1s"],
            stdin=lines, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
    notes = process.stderr.read()
    os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
    io = dict(line.split(": ") for line in Path(f"/proc/{process.pid}/io").read_text().splitlines())
    _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"chat failed with wait status {status}:\n{notes}")
    cost = Cost(usage.ru_maxrss * 1024 / 1e6, usage.ru_utime + usage.ru_stime, int(io["wchar"]))
    print(f"{label:>24}  {cost.rss_mb:5.0f} MB RSS  {cost.cpu_s:6.1f} s CPU  {cost.written:12,d} bytes written", flush=True)
    return cost


def main(launcher, work, count, result):
    small = chat(launcher, work, "small", count // 10, f"{count // 10:,} lines")
    large = chat(launcher, work, "large", count, f"{count:,} lines")
    again = chat(launcher, work, "large", 1, "opened again")
    rss_mb = max(large.rss_mb, again.rss_mb)
    result.write_text(f"{rss_mb:.0f} {100 * large.written / small.written:.0f} {100 * large.cpu_s / small.cpu_s:.0f}\n")


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), Path(sys.argv[4]))
