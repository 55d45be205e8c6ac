from network import Network
from premises import PEER_ID, SEED_READY


def _users_reach_each_other(network: Network) -> None:
    desktop, office = network.home('desktop'), network.home('office', nat='sym')
    for machine in (desktop, office):
        machine.run('starling init')
    office.shell('starling ping ' + desktop.start_shell('starling host').prints(PEER_ID)).prints('5 of 5 answered')
    office.shell('starling netcheck --json').prints('"works":true')


def a_seed_keeps_its_identity(network: Network) -> None:
    server = network.server()
    seed = server.start('192.0.2.7:9001 --state /var/lib/starling/seed')
    seed.prints(SEED_READY)
    _users_reach_each_other(network)
    identity = seed.prints(PEER_ID)
    server.run('starling status').prints(identity)
    seed.interrupt()
    server.start('192.0.2.7:9001 --state /var/lib/starling/seed').prints(identity)


def behind_the_nat_of_a_cloud(network: Network) -> None:
    server = network.home('server', placeholder='192.0.2.7')
    network.lab.call('lab_in', f'r-{server.namespace}', 'nft', f'add rule ip n pre iifname wan dnat to {server.address}')
    server.start('--announce').prints(f'ws://{network.placeholders["192.0.2.7"]}')
    _users_reach_each_other(network)


def monitor_it(network: Network) -> None:
    server = network.server()
    server.start('--metrics').prints(SEED_READY)
    server.run('curl').prints('^starling_')
    server.shell('curl -sSf http://127.0.0.1:9464/healthz http://127.0.0.1:9464/readyz')
