from network import Network
from premises import CODE, PEER_ID, REACHABLE, SEED_READY, enter_code, log_in, start_ssh_server


def ann_and_ben_reach_each_other(network: Network) -> None:
    server, ann, ben = network.server(), network.home('ann'), network.home('ben')
    # The firewall admits only the ports that the page names.
    for protocol in ('TCP', 'UDP'):
        ports = network.page.quote(protocol + r' ports ([\d, ]+ and \d+)').replace(' and', ',')
        network.lab.call('lab_drop', server.namespace, 'input', f'iifname wan ct state new {protocol.lower()} dport != {{ {ports} }}')
    server.start('starling seed').prints(SEED_READY)
    for user in (ann, ben):
        user.run('starling init').prints('created the identity')

    host = ann.start('starling host')
    network.placeholders['PEER_ID'] = host.prints(PEER_ID)
    ben.run('starling ping').prints('direct|relay')
    ben.run('starling call').prints('^hello$')
    host.interrupt()

    pair = ann.start('starling pair')
    enter_code(ben.start('starling pair'), pair.prints(CODE)).prints('paired: ann')
    pair.exits().prints('paired: ben')
    for user in (ann, ben):
        user.start('starling up').prints(REACHABLE)
    start_ssh_server(ann, ben)
    ann.start('starling expose').prints('exposed')
    login = log_in(ben.start('ssh -o'), ann)
    ben.run('starling status').shows('^ann +(?:direct|relayed)')

    network.lab.call('lab_drop', f'r-{ben.namespace}', 'forward')
    login.type('echo "still at $HOSTNAME"')
    ben.shell('sleep 5')
    network.lab.call('lab_restore', f'r-{ben.namespace}')
    login.prints('still at ann$')

    recipe = ann.write_random('recipe.txt')
    anns_chat = ann.start('starling chat')
    network.placeholders['SECRET'] = anns_chat.prints(r'STARLING_SECRET=(\w+) ')
    bens_chat = ben.start('starling chat')
    bens_chat.prints('/who')
    bens_chat.type('hello from Ben')
    anns_chat.prints('hello from Ben')
    anns_chat.type('/send recipe.txt')
    bens_chat.type(bens_chat.prints(r'/get \d+')).prints('saved')
    ben.has('recipe.txt', recipe)
