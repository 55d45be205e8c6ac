from machine import Machine
from network import Network
from premises import CODE, REACHABLE, SEED_READY, paired_homes
from terminal import Terminal

PHOTO = 'holiday/beach.jpg'


def _accept(get: Terminal, receiver: Machine, photo: bytes) -> None:
    get.prints(r'(?i)y/n')
    get.type('y').exits().prints('^saved')
    receiver.has(PHOTO, photo)


def send_with_a_code(network: Network) -> None:
    network.has_public('wormhole')
    desktop, laptop = network.home('desktop'), network.home('laptop')
    photo = laptop.write_random(PHOTO)
    send = laptop.start('starling send holiday/')
    network.placeholders['7412-crossover-clockwork'] = send.shows(CODE)
    _accept(desktop.start('get 7412'), desktop, photo)
    send.exits()


def send_to_a_contact(network: Network) -> None:
    desktop, laptop = paired_homes(network)
    photo = laptop.write_random(PHOTO)
    get = desktop.start('get --from')
    laptop.run('--to desktop')
    get.exits()
    desktop.has(PHOTO, photo)
    desktop.start('up --inbox').prints(REACHABLE)
    laptop.run('--to desktop')
    desktop.has(f'Inbox/{PHOTO}', photo)


def use_your_own_servers(network: Network) -> None:
    network.server().start('starling seed').prints(SEED_READY)
    desktop, laptop = network.home('desktop'), network.home('laptop')
    photo = laptop.write_random(PHOTO)
    send = laptop.start('--relay-url')
    _accept(desktop.start_shell(send.shows(f'starling get .*?{CODE}')), desktop, photo)
    send.exits()
