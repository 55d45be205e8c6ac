from network import Network
from premises import paired_homes, start_seed
from terminal import Terminal


def _chat_of(cursors: Terminal) -> str:
    return cursors.prints(r'STARLING_SECRET=\w+ starling cursors kitchen --bootstrap \S+(?=\s)').replace('cursors', 'chat')


def _write(writer: Terminal, reader: Terminal) -> None:
    writer.prints('/who')
    writer.type('dinner is ready')
    reader.prints('dinner is ready')


def chat_with_a_contact(network: Network) -> None:
    desktop, laptop = paired_homes(network)
    writer, reader = desktop.start('starling chat --with laptop'), laptop.start_shell('starling chat --with desktop')
    _write(writer, reader)
    writer.type('/quit').exits()
    desktop.run('the backup is done')
    reader.prints('the backup is done')


def chat_in_a_local_network(network: Network) -> None:
    desktop, laptop = network.lan('desktop', 'laptop')
    ann = desktop.start('--name ann --mdns')
    network.placeholders['SECRET'] = ann.prints(r'STARLING_SECRET=(\w+) ')
    _write(laptop.start('--name ben'), ann)
    ann.type('/quit').exits()
    desktop.run('starling rooms').prints('^kitchen ')
    desktop.run('--delete')
    desktop.run('starling rooms').prints('no room is stored')


def chat_through_a_seed(network: Network) -> None:
    start_seed(network)
    _write(*(network.home(name).start('--name cas') for name in ('desktop', 'laptop')))


def chat_with_a_secret(network: Network) -> None:
    start_seed(network)
    desktop, builder = network.home('desktop'), network.home('builder')
    for machine in (desktop, builder):
        machine.write('team.txt', 'our secret\n')
    builder.start('the build is green').exits(1)
    chat = desktop.start('--state team')
    chat.prints('/who')
    builder.run('the build is green')
    chat.prints('ci +the build is green')
    chat.type('/quit').exits()
    desktop.start('--state team').prints('ci +the build is green')


def share_a_web_page(network: Network) -> None:
    desktop, laptop = network.lan('desktop', 'laptop')
    cursors = desktop.start('starling cursors kitchen')
    network.placeholders['ADDR'] = cursors.prints(r'--bootstrap (\S+)\s')
    address = cursors.shows(rf'https://{desktop.address}:\d+/kitchen')
    laptop.shell(f'curl -ksSfo /dev/null {address}')
    _write(laptop.start_shell(_chat_of(cursors)), desktop.start('--bootstrap ADDR'))
    cursors.interrupt()

    local_address = desktop.start('--host 127.0.0.1').prints(r'http://\S+/kitchen')
    desktop.shell(f'curl -sSfo /dev/null {local_address}')
    laptop.shell(f'! curl -ksS {address}')


def a_room_outlives_its_first_machine(network: Network) -> None:
    desktop, laptop = network.lan('desktop', 'laptop')
    first = desktop.start('cursors kitchen --mdns')
    first_chat = _chat_of(first)
    second_chat = _chat_of(laptop.start_shell(first_chat.split()[0] + ' starling cursors kitchen --mdns'))
    desktop.shell(f'echo "dinner is ready" | {first_chat}')
    reader = laptop.start_shell(second_chat)
    reader.prints('dinner is ready')
    reader.type('/quit').exits()
    first.interrupt()
    desktop.start_shell(second_chat).prints('dinner is ready')
