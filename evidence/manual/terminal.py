"""Runs one command on a terminal of 80 by 24."""
import os
import re
import subprocess
import termios
import threading

import pyte

from waiting import expect, until

COLUMNS, ROWS = 80, 24
TIMEOUT_S = 120
ESCAPE_SEQUENCE = re.compile(r'\x1b(\[[0-?]*[ -/]*[@-~]|[=>78])')
# No command of the manual may print a stack trace or a warning of the JVM.
NOISE = re.compile(r'^(\tat [\w.$/@]+\(|Exception in thread|WARNING: (A|Use|Restricted) ).*', re.M)


class Terminal:
    def __init__(self, title: str, arguments: list[str]) -> None:
        self.title = title
        self._output = b''
        self._typed_at = 0
        self._master, slave = os.openpty()
        termios.tcsetwinsize(slave, (ROWS, COLUMNS))
        os.fchmod(slave, 0o666)
        self._process = subprocess.Popen(arguments, stdin=slave, stdout=slave, stderr=slave)
        os.close(slave)
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _read(self) -> None:
        try:
            while data := os.read(self._master, 65536):
                self._output += data
        except OSError:
            pass  # Linux reports the end of a terminal's output as EIO.

    def text(self, start: int = 0) -> str:
        """Returns the output without wrapping, and without what a carriage return has replaced."""
        lines = ESCAPE_SEQUENCE.sub('', self._output[start:].decode(errors='replace')).split('\n')
        return '\n'.join(line.rstrip('\r').rpartition('\r')[2] for line in lines)

    def screen(self) -> str:
        """Returns the rows that the user sees now."""
        screen = pyte.Screen(COLUMNS, ROWS)
        pyte.ByteStream(screen).feed(self._output)
        return '\n'.join(row.rstrip() for row in screen.display).rstrip()

    def prints(self, pattern: str, seconds: float = TIMEOUT_S) -> str:
        """Waits until the output since the last typed line matches, and returns the first group or the whole match."""
        def search() -> re.Match | None:
            ended = not self._reader.is_alive()
            found = re.search(pattern, self.text(self._typed_at), re.M)
            expect(found or not ended, f'"{self.title}" has ended without printing: {pattern}')
            return found
        found = until(f'"{self.title}" prints {pattern}', search, seconds, interval=0.1)
        return found[1 if found.re.groups else 0]

    def shows(self, pattern: str) -> str:
        """Like `prints`, and requires that the result has not scrolled off the screen."""
        found = self.prints(pattern)
        expect(''.join(found.split()) in ''.join(self.screen().split()), f'"{self.title}" has scrolled this off the screen: {found}')
        return found

    def type(self, line: str) -> 'Terminal':
        self._typed_at = len(self._output)
        os.write(self._master, line.encode() + b'\r')
        return self

    def exits(self, code: int = 0, seconds: float = TIMEOUT_S) -> 'Terminal':
        until(f'"{self.title}" ends', lambda: self._process.poll() is not None, seconds)
        self._reader.join(TIMEOUT_S)
        expect(self._process.returncode == code, f'"{self.title}" has exited with {self._process.returncode} instead of {code}')
        return self

    def interrupt(self, code: int = 130) -> None:
        """Presses Ctrl-C, and waits for the exit code."""
        os.write(self._master, b'\x03')
        self.exits(code)

    def check_output(self) -> None:
        noise = NOISE.search(self.text())
        expect(not noise, f'"{self.title}" has printed: {noise and noise[0]}')

    def close(self) -> None:
        """Releases the terminal after its machine has stopped."""
        self._process.wait()
        self._reader.join()
        os.close(self._master)
