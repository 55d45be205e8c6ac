from network import Network
from premises import homes_with_profiles


def check_the_public_network(network: Network) -> None:
    network.has_public('ipfs')
    laptop, = homes_with_profiles(network, 'laptop', seed='')
    check = laptop.run('starling ipfs check')
    for step in ('dns', 'bootstrap', 'relay', 'router'):
        check.prints(f'^ok +{step}')
    check.prints('found 4 of the 20 closest nodes')  # The stand-in has only four.
    laptop.run('report.jsonl')
    laptop.shell('jq -c . report.jsonl').prints('"relay".*"ok"')
