"""The small internet in which the scenarios run."""
import itertools
import shlex
import subprocess
from pathlib import Path

from machine import Machine
from page import Page
from waiting import expect


class Lab:
    """Calls the functions of the script `lab`. All scenarios of a run share its stand-ins."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        # The stand-ins have the networks below 11.10.0.0.
        self.machine_numbers = itertools.count(10)
        self.home_numbers = itertools.count(1)
        self.stand_ins: set[str] = set()
        self._shell = subprocess.Popen(Path(__file__).with_name('lab'), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.call('prepare_system')

    def call(self, *words: str) -> None:
        print(shlex.join(words), file=self._shell.stdin, flush=True)
        expect(self._shell.stdout.readline() == '0\n', f'the lab cannot run: {shlex.join(words)}')

    def put_into_ipfs(self, codec: str, block: str) -> str:
        """Has a public Kubo node provide the block, and returns its CID."""
        self.call('put_into_ipfs', codec, block, str(self.folder / 'cid'))
        return (self.folder / 'cid').read_text().strip()


class Network:
    """The machines of one scenario, and the values that their users put in place of the page's placeholders."""

    def __init__(self, lab: Lab, page: Page) -> None:
        self.lab = lab
        self.page = page
        self.machines: list[Machine] = []
        self.placeholders: dict[str, str] = {}

    def has_public(self, *services: str) -> None:
        """Starts the stand-ins whose functions in stand-ins.sh are named serve_SERVICE."""
        for service in services:
            if service not in self.lab.stand_ins:
                self.lab.call(f'serve_{service}')
                self.lab.stand_ins.add(service)

    def server(self, name: str = 'server', placeholder: str = '192.0.2.7') -> Machine:
        """Adds a public machine with the DNS name NAME.example.org."""
        namespace, address = self._allocate()
        self.lab.call('create_server', namespace, address)
        self.lab.call('add_dns_records', f'host-record={name}.example.org,{address}')
        self.placeholders.setdefault(placeholder, address)
        return self._boot(name, address, namespace)

    def home(self, name: str, nat: str = 'prc', placeholder: str | None = None) -> Machine:
        """Adds a machine behind a NAT of its own. The placeholder stands for the router's public address."""
        namespace, address = self._allocate()
        self.lab.call('lab_home', namespace, nat, address)
        if placeholder:
            self.placeholders[placeholder] = address
        return self._boot(name, f'10.0.{next(self.lab.home_numbers)}.2', namespace)

    def lan(self, first: str, *others: str) -> list[Machine]:
        """Adds machines that share one home."""
        machines = [self.home(first)]
        for number, name in enumerate(others, 3):
            namespace, _ = self._allocate()
            address = f'{machines[0].address.rpartition(".")[0]}.{number}'
            self.lab.call('lab_inside', namespace, 'eth0', address, f'r-{machines[0].namespace}')
            machines.append(self._boot(name, address, namespace))
        return machines

    def _allocate(self) -> tuple[str, str]:
        number = next(self.lab.machine_numbers)
        return f'host{number}', f'11.{number}.0.1'

    def _boot(self, name: str, address: str, namespace: str) -> Machine:
        self.machines.append(Machine(name, address, namespace, self.lab.folder / namespace, self.page, self.placeholders))
        return self.machines[-1]
