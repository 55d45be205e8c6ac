"""What several pages assume that their reader already has."""
from machine import Machine
from network import Network
from terminal import Terminal

CODE = r'\b\d+-[a-z]+-[a-z]+\b'
PEER_ID = r'12D3Koo\w{45}'
CID = r'\bbaf\w{56}'
SEED_READY = 'send files with'
REACHABLE = 'can now reach'


def start_seed(network: Network, name: str = 'seed', placeholder: str = '192.0.2.7') -> Terminal:
    """Starts a seed as the guide to public nodes does. The first one is SEED."""
    server = network.server(name, placeholder)
    network.placeholders.setdefault('SEED', f'{server.address}:9001')
    seed = server.start_shell(f'starling seed --listen {server.address}:9001 --all')
    seed.prints(SEED_READY)
    return seed


def homes_with_profiles(network: Network, *names: str, seed: str = 'seed.example.org') -> list[Machine]:
    machines = [network.home(name) for name in names]
    for machine in machines:
        machine.shell(f'starling init {seed}')
    return machines


def enter_code(command: Terminal, code: str) -> Terminal:
    """Types a code at a command's prompt, and requires that the command succeeds."""
    command.prints('code:')
    return command.type(code).exits()


def paired_homes(network: Network) -> list[Machine]:
    """Returns a desktop and a laptop that have a seed and are each other's contacts."""
    start_seed(network)
    desktop, laptop = homes_with_profiles(network, 'desktop', 'laptop')
    pair = desktop.start_shell('starling pair laptop')
    enter_code(laptop.start_shell('starling pair desktop -'), pair.prints(CODE))
    pair.exits()
    return [desktop, laptop]


def start_ssh_server(server: Machine, client: Machine) -> None:
    client.shell("ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519")
    server.write('.ssh/authorized_keys', client.read('.ssh/id_ed25519.pub'))
    server.start_shell("ssh-keygen -q -t ed25519 -N '' -f ~/host-key && $(type -P sshd) -D -e -f /dev/null -h ~/host-key -o PidFile=none",
                       as_root=True).prints('Server listening')


def log_in(ssh: Terminal, server: Machine) -> Terminal:
    """Accepts the host key, and requires that the shell runs on the server."""
    ssh.prints('continue connecting')
    ssh.type('yes').prints(r'\$ $')
    ssh.type('echo "this is $HOSTNAME"').prints(f'this is {server.name}$')
    return ssh


def start_web_server(machine: Machine) -> None:
    """Serves the word "welcome" at port 8000."""
    machine.write('www/index.html', 'welcome\n')
    machine.start_shell('python3 -m http.server --bind 127.0.0.1 --directory www 8000').prints('Serving HTTP')
