"""The tests in evidence/interop/webrtc connect real browsers to such hosts. Here, Starling takes the browser's place."""
import re

from network import Network
from premises import PEER_ID, start_seed


def a_public_host(network: Network) -> None:
    server = network.server()
    host = server.start('webrtc-direct')
    address = host.shows(rf'/ip4/{server.address}/udp/4001/webrtc-direct/certhash/\S+{PEER_ID}')
    network.home('laptop').shell(f'echo hello | starling call {address} /echo/1.0.0').prints('^hello$')
    host.interrupt()
    server.start('webrtc-direct').prints(address)


def a_host_behind_a_nat(network: Network) -> None:
    start_seed(network)
    address = network.home('desktop').start('--webrtc').shows(rf'/\S+/webrtc-direct/\S+/p2p-circuit/webrtc/p2p/{PEER_ID}')
    network.server('client').shell(f'echo hello | starling call {address} /echo/1.0.0').prints('^hello$')


def a_room_on_a_static_site(network: Network) -> None:
    start_seed(network)
    desktop = network.home('desktop')
    desktop.run('--export')
    desktop.shell('test -s site/index.html')
    desktop.write('kitchen.secret', 'our secret\n')
    cursors = desktop.start('--static-url')
    cursors.prints('this link joins')
    link = cursors.shows(r'(https://example.org/room/\S*#\S+)\s')
    cursors.interrupt()
    desktop.start('--static-url').prints(re.escape(link))


def join_a_y_webrtc_room(network: Network) -> None:
    network.has_public('signalling')
    network.lab.call('subscribe_to_signalling', 'notes')
    network.home('desktop').start('--y-webrtc')
    network.lab.call('await_announcement')
