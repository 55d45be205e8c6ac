import json

from network import Network
from premises import CID, CODE, REACHABLE, SEED_READY, enter_code, log_in, start_ssh_server, start_web_server
from waiting import expect


def first_command(network: Network) -> None:
    laptop = network.home('laptop')
    testbed = laptop.start('./starling testbed')
    testbed.prints('20 processes.* conserved')
    address = testbed.prints(r'(http://localhost:\d+/\S*)\s*\Z')
    expect(address in testbed.screen().splitlines()[-1], "the last row does not have the page's address")
    laptop.shell(f"curl -sSf '{address}'").prints('<title>')
    laptop.shell('starling testbed trace').prints('PING')
    testbed.type('quit').exits()


def connect_machines_through_the_public_network(network: Network) -> None:
    network.has_public('ipfs', 'wormhole')
    desktop, laptop = network.home('desktop'), network.home('laptop')
    start_ssh_server(desktop, laptop)
    desktop.run('starling init')
    desktop.run('fleet create')
    add = desktop.start('fleet add')
    code = add.shows(CODE)
    laptop.run('starling init')
    enter_code(laptop.start('fleet join'), code)
    add.exits()
    desktop.run('expose 22')
    desktop.run('service install')
    laptop.run('contacts ssh')
    log_in(laptop.start('ssh desktop'), desktop).type('exit').exits()


def offline_delivery(network: Network) -> None:
    network.home('laptop').run('lesson-offline').prints('Messages that Bob has read: 1')


def stun_and_turn(network: Network) -> None:
    server, laptop = network.server(), network.home('laptop')
    server.start('seed --listen').prints(SEED_READY)
    laptop.shell(f'starling init {server.address}')
    result = json.loads(laptop.shell('starling netcheck --json').prints(r'^\{.*"turn".*'))
    expect(result['udp'] and result['turn']['works'], 'STUN or TURN does not work')


def ipfs_and_a_tunnel(network: Network) -> None:
    network.has_public('ipfs')
    desktop, laptop = network.home('desktop'), network.home('laptop')
    laptop.shell('starling init')
    add = desktop.start('ipfs add')
    add.prints('announced')
    add.prints('(?s)p2p-circuit.*serving baf')
    laptop.shell(f'starling ipfs get {add.shows(CID)} --output copy && diff -r docs/ copy')
    add.interrupt()

    start_web_server(desktop)
    expose = desktop.start('expose 8000')
    expose.prints(REACHABLE)
    address = laptop.start_shell(expose.shows('starling forward .*')).prints(r'127\.0\.0\.1:[1-9]\d*')
    laptop.shell(f'curl -sS http://{address}/').prints('welcome')


def gossip_and_trees(network: Network) -> None:
    table = network.home('laptop').run('lab compare', seconds=300)
    for protocol in ('push gossip', '802.1D tree', 'Plumtree'):
        table.shows(f'^{protocol}.*reaches')


def cursor_chat(network: Network) -> None:
    desktop, phone = network.lan('desktop', 'phone')
    address = desktop.start('cursors kitchen').shows(rf'https://{desktop.address}:\d+/kitchen#\w+')
    phone.shell(f'curl -ksSf {address} | grep -c Call')


def game(network: Network) -> None:
    laptop = network.home('laptop')
    host = laptop.start('tug-of-war')
    guest = laptop.start_shell('examples/tug-of-war/play join ' + host.prints(r'join at (\S+)\n'))
    guest.prints('them')
    guest.type('\r' * 50).prints('you win')
    host.exits().prints('you lose')


def files(network: Network) -> None:
    network.has_public('wormhole')
    desktop, laptop = network.home('desktop'), network.home('laptop')
    send = desktop.start('send docs/')
    laptop.shell(f'starling get {send.shows(CODE)} --yes --output copy && diff -r docs/ copy')
    send.exits()


def torrent(network: Network) -> None:
    network.has_public('mainline_dht')
    server, laptop = network.server(), network.home('laptop')
    film = server.write_random('film')
    network.placeholders['MAGNET_LINK'] = server.shell('starling torrent create film').prints(r"magnet:[^\s']+")
    server.start_shell('starling torrent seed film.torrent')
    laptop.run('torrent get').prints('^saved')
    laptop.has('film', film)


def napster(network: Network) -> None:
    desktop, laptop = network.lan('desktop', 'laptop')
    address = desktop.start('napster --serve').shows(rf'{desktop.address}:\d+')
    desktop.start_shell(f'starling napster docs/ --server {address} --nick anna').prints('^joined')
    laptop.shell(f'starling napster --server {address} --search glossary --get && cmp glossary.md docs/concepts/glossary.md')


def gnutella(network: Network) -> None:
    desktop, laptop = network.lan('desktop', 'laptop')
    address = desktop.start('gnutella docs/').shows(rf'{desktop.address}:\d+')
    laptop.shell(f'starling gnutella --connect {address} --search glossary --get && cmp glossary.md docs/concepts/glossary.md')


def volunteer_computing(network: Network) -> None:
    laptop = network.home('laptop')
    laptop.run('primes.wasm', seconds=400).prints('starling volunteer')
    laptop.has('primes/1000.txt', b'168\n')
