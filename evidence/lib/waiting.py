"""Conditions and deadlines for the Python programs."""
import time

TIMEOUT = 60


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
