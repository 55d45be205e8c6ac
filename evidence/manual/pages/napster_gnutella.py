from machine import Machine
from network import Network


def _gnutella(network: Network, first: Machine, second: Machine, third: Machine) -> None:
    network.placeholders['192.0.2.7'] = first.address
    first.write_random('music/first.ogg')
    song = second.write_random('more/Moonlight Sonata.mp3')
    sunrise = second.write_random('more/sunrise.ogg')
    founder = first.start('gnutella music/')
    founder.shows(f'{first.address}:6346')
    second.start('gnutella more/').prints('connected')
    third.run('--search moonlight').prints('^saved')
    third.has('Moonlight Sonata.mp3', song)

    third.write_random('more/third.ogg')
    session = third.start('gnutella more/')
    session.prints(r'(?s)\bconnected: .*\bconnected: ')
    session.type('search first').prints('first.ogg')
    session.type('get 1').prints('^saved')
    founder.interrupt()
    number = session.type('search sunrise').prints(r'^(\d+) +sunrise.ogg')
    session.type(f'get {number}').prints('^saved')
    third.has('sunrise.ogg', sunrise)
    session.type('quit').exits()


def gnutella_in_a_local_network(network: Network) -> None:
    _gnutella(network, *network.lan('first', 'second', 'third'))


def gnutella_from_behind_a_nat(network: Network) -> None:
    _gnutella(network, network.server('first'), network.home('second'), network.server('third'))


def _napster(network: Network, server: Machine, anna: Machine, ben: Machine) -> None:
    network.placeholders['192.0.2.7'] = server.address
    song = anna.write_random('music/moonlight.ogg')
    index = server.start('napster --serve')
    index.shows(f'{server.address}:8888')
    anna.start('--nick anna').prints('^joined')
    download = f'starling napster --server {server.address}:8888 --search moonlight --get'
    ben.shell(download).prints('^saved')
    ben.has('moonlight.ogg', song)
    index.interrupt()
    ben.start_shell(download).exits(1)


def napster_in_a_local_network(network: Network) -> None:
    _napster(network, *network.lan('server', 'anna', 'ben'))


def napster_from_behind_a_nat(network: Network) -> None:
    _napster(network, network.server(), network.home('anna'), network.server('ben'))
