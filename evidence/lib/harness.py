"""Checks, child processes and waiting for the Python scripts. The output has the same format as that of checks.sh."""
import json
import os
import subprocess
import sys
import threading
import time

STARLING = os.environ['STARLING']
QUICK = bool(os.environ.get('EVIDENCE_QUICK'))
TIMEOUT = 60

_counts = {'passed': 0, 'failed': 0, 'skipped': 0}
_running = []


def start(*command, outlives_check=False, **options):
    """Starts a process, which is stopped at the end of the current check. The options are those of Popen."""
    process = subprocess.Popen(command, **{'stdin': subprocess.DEVNULL, **options})
    if not outlives_check:
        _running.append(process)
    return process


def _stop_all():
    for process in _running:
        process.terminate()
    for process in _running:
        try:
            process.wait(10)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
    _running.clear()


def check(name, body, *arguments, only='', missing=None):
    """Runs body(*arguments), which fails by raising and may return a text to print.

    The check is selected only if its name contains `only`. It is skipped if `missing` gives a reason.
    """
    if only not in name:
        return
    if missing:
        _counts['skipped'] += 1
        print(f'skip  {name}: {missing}', flush=True)
        return
    began = time.monotonic()
    try:
        detail = body(*arguments)
        _counts['passed'] += 1
        print(f'pass  {name} ({time.monotonic() - began:.1f} s) {detail or ""}'.rstrip(), flush=True)
    except Exception as error:
        _counts['failed'] += 1
        print(f'FAIL  {name} ({time.monotonic() - began:.1f} s): {type(error).__name__} {error}', flush=True)
    finally:
        _stop_all()


def finish():
    """Prints the totals and exits. The exit code is 1 if a check failed or if there was none."""
    if not any(_counts.values()):
        _counts['failed'] += 1
        print('FAIL  no check ran')
    print('{passed} passed, {failed} failed, {skipped} skipped'.format(**_counts))
    sys.exit(1 if _counts['failed'] else 0)


def expect(condition, message):
    if not condition:
        raise AssertionError(message)


def until(what, condition, seconds=TIMEOUT, interval=0.05):
    """Waits until the condition returns a true value, and returns it."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f'timed out after {seconds} s: {what}')
        time.sleep(interval)
    return value


class Starling:
    """A running `starling` command. `events` holds its JSON lines, and `notes` the lines of its standard error."""

    def __init__(self, *arguments, **options):
        self.events, self.notes = [], []
        self.process = start(STARLING, *arguments, '--json', stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, **options)
        self._readers = [threading.Thread(target=read, daemon=True) for read in (self._read_events, self._read_notes)]
        for reader in self._readers:
            reader.start()

    def _read_events(self):
        for line in self.process.stdout:
            self.events.append(json.loads(line))

    def _read_notes(self):
        for line in self.process.stderr:
            self.notes.append(line)

    def event(self, name, seconds=TIMEOUT):
        """Waits for the first event with this name, and returns it."""
        def found():
            # The output is complete once both readers have finished, so this is tested before the search.
            closed = not any(reader.is_alive() for reader in self._readers)
            event = next((event for event in self.events if event['event'] == name), None)
            if closed and not event:
                raise RuntimeError(f'starling exited with {self.process.wait(10)} before "{name}": {"".join(self.notes).strip()}')
            return event
        try:
            return until(f'starling reports "{name}"', found, seconds)
        except TimeoutError as error:
            raise TimeoutError(f'{error}; its last output: {self.events[-5:]} {self.notes[-3:]}') from None
