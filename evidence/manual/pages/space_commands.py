from machine import Machine
from network import Network
from premises import CODE, PEER_ID, REACHABLE, SEED_READY, enter_code, homes_with_profiles, start_seed


def _create_family(network: Network, ann: Machine, ben: Machine) -> None:
    network.placeholders['SPACE-ID'] = ann.run('space create').prints(r'family \((\w+)\)')
    invite = ann.start('Ben --code')
    enter_code(ben.start('starling space join'), invite.shows(CODE))
    invite.exits().prints('confirmed by: Ben')


def chat_and_share_a_page(network: Network) -> None:
    start_seed(network)
    ann, ben = homes_with_profiles(network, 'ann', 'ben')
    _create_family(network, ann, ben)
    ben.start('starling cursors').shows(r'https://\S+/lobby#\w+')
    chat = ann.start('starling chat')
    chat.prints('/who')
    ann.run('space show').prints('connected, in step')
    ben.shell("echo 'dinner is ready' | starling chat --space family")
    chat.prints('Ben +dinner is ready')


def change_the_members_through_a_keeper(network: Network) -> None:
    first = start_seed(network)
    server = network.machines[0]
    ann, ben = homes_with_profiles(network, 'ann', 'ben')
    _create_family(network, ann, ben)
    network.placeholders['ANN-ID'] = ann.shell('starling id').prints(PEER_ID)
    first.interrupt()
    server.start('--keep-allow').prints(SEED_READY)
    up = ben.start_shell('starling up')
    up.prints(REACHABLE)
    ann.run('add-keeper').prints('confirmed by: .*keeper')
    ann.run('space show').prints(r'Ben: writer\s+\w+  connected, in step')
    up.interrupt()
    server.run('space list').prints('keeper, ')
    for words in ('space role', 'space rename', 'Gran --role', 'space withdraw'):
        ann.run(words)
    ben.shell('starling space show family').prints('Benjamin: reader')
    ann.run('space remove').prints('confirmed by: keeper')
    ben.shell('starling space show family').prints('family: removed')
    delete = server.start('space delete')
    delete.prints(r'Continue\?')
    delete.type('y').exits()
