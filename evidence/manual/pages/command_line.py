from network import Network
from premises import PEER_ID, start_seed

CONTENT = 'bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e'


def run_and_test_a_host(network: Network) -> None:
    laptop = network.home('laptop')
    laptop.start('--echo --perf').prints('listens')
    laptop.run('starling ping').prints('5 of 5 answered')
    laptop.run('starling identify').prints(r'"agent":"starling/\d[^/"]+"')
    laptop.run('starling perf').prints('/s')
    laptop.run('starling call').prints('^hello$')


def topic_on_one_machine(network: Network) -> None:
    laptop = network.home('laptop')
    laptop.start('echo hello | starling topic').exits(1)
    reader = laptop.start('topic news --listen /ip4/127')
    reader.prints('4001')
    laptop.run('echo hello | starling topic')
    reader.prints('hello$')


def topic_in_a_local_network(network: Network) -> None:
    writer, reader = (machine.start('topic news --mdns') for machine in network.lan('desktop', 'laptop'))
    writer.type('hello')
    reader.prints('hello$')


def topic_through_a_seed(network: Network) -> None:
    start_seed(network)
    writer, reader = (network.home(name).start('jq -r') for name in ('desktop', 'laptop'))
    writer.type('hello')
    reader.prints('^hello$')


def topic_through_a_forwarding_host(network: Network) -> None:
    server = network.server()
    server.start('host --topic').prints('listens')
    join = f'starling topic news --bootstrap /ip4/{server.address}/tcp/4001'
    reader = network.home('desktop').start_shell(join)
    network.home('laptop').start_shell(f'for _ in {{1..100}}; do echo hello; sleep 1; done | {join}')
    reader.prints('hello$')


def group(network: Network) -> None:
    laptop = network.home('laptop')
    laptop.start('starling seed')
    subscriber = laptop.start('starling subscribe')
    laptop.run('starling publish')
    subscriber.prints('hello flock')


def private_dht(network: Network) -> None:
    laptop = network.home('laptop')
    network.placeholders.update(CID=CONTENT, ADDR=laptop.start('tcp/4001 &').prints(rf'/ip4/\S+/{PEER_ID}'))
    laptop.start('starling provide').prints('provider record stored')
    laptop.run('find CID').prints(PEER_ID)
    laptop.run('key generate')
    network.placeholders['k51…'] = laptop.run('name publish').prints(r'k51\w+')
    laptop.run('name resolve').prints(f'/ipfs/{CONTENT}')


def public_dht(network: Network) -> None:
    network.has_public('ipfs')
    host = network.home('desktop').start_shell('starling host --bootstrap /dnsaddr/bootstrap.libp2p.io')
    network.placeholders['PEER_ID'] = host.prints(PEER_ID)
    host.prints('p2p-circuit')
    network.home('laptop').run('find PEER_ID').prints('p2p-circuit')


def classify_a_nat(network: Network) -> None:
    for name, placeholder in (('a', '192.0.2.7'), ('b', '198.51.100.7'), ('c', '203.0.113.7')):
        start_seed(network, name, placeholder)
    laptop, office = network.home('laptop'), network.home('office', nat='sym')
    lifetime = laptop.start('--lifetime')
    laptop.run('netcheck --bootstrap').prints('endpoint-independent')
    office.run('--reflector 203').prints('^A symmetric NAT')
    laptop.run('netcheck --router').prints('port mapping +none')
    lifetime.exits(seconds=300).prints(r'at least \d+')


def run_a_test_network(network: Network) -> None:
    laptop = network.home('laptop')
    testbed = laptop.start('starling testbed')
    testbed.prints(r'http://localhost:\d+/\S*\s*\Z')
    testbed.type('help').prints('snapshot')
    laptop.run('testbed snapshot').prints('conserved')
    testbed.type('quit').exits()
    laptop.run('testbed --once --json').prints('"event":"summary"')
    laptop.run('--trace spans.jsonl')
    laptop.shell('grep -ci ping spans.jsonl')
    laptop.run('testbed scenarios').prints('split-brain')
    laptop.run('run split-brain', seconds=300)
    laptop.start('--record run.jsonl').type('quit').exits()
    laptop.run('testbed replay').prints('same|identical|match')


def an_overlay_survives_a_failure(network: Network) -> None:
    overlay = network.home('laptop').start('--overlay plumtree')
    overlay.prints(r'^ +\d+ +35 +34/34 +100')
    overlay.type('quit').exits()


def run_simulations(network: Network) -> None:
    laptop = network.home('laptop')
    laptop.run('simulate --help').prints('gossip')
    for simulation in ('flood', 'gossip', 'tree', 'membership', 'topics', 'srp', 'gnutella'):
        laptop.run(f'simulate {simulation}', seconds=600).prints(r'\d')


def check_all_claims(network: Network) -> None:
    network.home('laptop').run('lab run all', seconds=1100)
