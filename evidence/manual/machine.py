"""A computer with its own processes and home folder, at which an unprivileged user types."""
import os
import re
import shlex
import subprocess
from pathlib import Path

from page import Page
from terminal import TIMEOUT_S, Terminal
from waiting import expect

USER_ID = 1000
AS_USER = ['setpriv', f'--reuid={USER_ID}', f'--regid={USER_ID}', '--clear-groups']
# The checkout is read-only, so the launcher must neither build nor train. MOCK_STATE is for the stand-in of systemctl.
ENVIRONMENT = ['env', '-i', '--default-signal', '--chdir=/home/user', 'HOME=/home/user', 'USER=user', 'SHELL=/bin/bash', 'LANG=C.UTF-8',
               'TERM=xterm', 'PATH=/run/bin:/run/jdk/bin:/usr/bin:/bin:/usr/sbin', 'JAVA_HOME=/run/jdk', f'XDG_RUNTIME_DIR=/run/user/{USER_ID}',
               'STARLING_NO_BUILD=1', 'STARLING_NO_TRAINING=1', 'MOCK_STATE=/tmp']


class Machine:
    """`start` and `run` take a few words of a command, and type the page's command. `shell` is for what the page assumes or promises."""

    def __init__(self, name: str, address: str, namespace: str, disk: Path, page: Page, placeholders: dict[str, str]) -> None:
        self.name = name
        self.address = address
        self.namespace = namespace
        self.home = disk / 'home/user'
        self.terminals: list[Terminal] = []
        self._page = page
        self._placeholders = placeholders
        disk.mkdir()
        self._boot = subprocess.Popen(['ip', 'netns', 'exec', namespace, 'unshare', '--mount', '--uts', '--pid', '--fork', '--mount-proc',
                                       Path(__file__).with_name('boot'), name, disk], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        expect(self._boot.stdout.readline(), f'the machine {name} cannot start')

    def start(self, words: str) -> Terminal:
        text = self._page.command(words, self.name)
        for placeholder, value in self._placeholders.items():
            text = re.sub(rf'(?<!\w){re.escape(placeholder)}(?!\w)', lambda _: value, text)
        return self.start_shell(text)

    def run(self, words: str, seconds: float = TIMEOUT_S) -> Terminal:
        return self.start(words).exits(seconds=seconds)

    def start_shell(self, text: str, as_root: bool = False) -> Terminal:
        # As in an interactive shell, a background job stops if it reads from the terminal.
        script = f'set -m; {text} wait $!' if text.endswith('&') else text
        enter = ['nsenter', f'--target={self._boot.pid}', '--net', '--mount', '--uts', f'--pid=/proc/{self._boot.pid}/ns/pid_for_children']
        terminal = Terminal(f'{self.name}$ {text}',
                            [*enter, 'setsid', '--ctty', *([] if as_root else AS_USER), *ENVIRONMENT, 'bash', '-o', 'pipefail', '-c', script])
        self.terminals.append(terminal)
        return terminal

    def shell(self, text: str) -> Terminal:
        return self.start_shell(text).exits()

    def write(self, path: str, content: str | bytes) -> None:
        self.shell(f'install -D -m 600 /dev/null {shlex.quote(path)}')
        (self.home / path).write_bytes(content.encode() if isinstance(content, str) else content)

    def write_random(self, path: str, size: int = 300_000) -> bytes:
        content = os.urandom(size)
        self.write(path, content)
        return content

    def read(self, path: str) -> bytes:
        return (self.home / path).read_bytes()

    def has(self, path: str, content: bytes) -> None:
        expect(self.read(path) == content, f'the file {path} on {self.name} has the wrong content')

    def power_off(self) -> None:
        if self._boot.returncode is not None:
            return
        self._boot.communicate()
        for terminal in self.terminals:
            terminal.close()
