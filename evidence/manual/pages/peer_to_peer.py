from figures import results
from network import Network
from waiting import expect


def napster(network: Network) -> None:
    run = results(network.home('laptop').start('simulate napster'))
    network.page.states('# % of the searches succeed, and the others', 100 * run['success'])
    expect(run['successAfter'] == 0, 'a search has succeeded without the server')


def gnutella(network: Network) -> None:
    laptop = network.home('laptop')
    whole, damaged = results(laptop.start('--pings 0 --seed')), results(laptop.start('--pings 0 --dead'))
    network.page.states('# % of the searches succeed, and # % still do', 100 * whole['success'], 100 * damaged['success'])
    searches = 100
    network.page.states('costs about # messages', round(whole['messages'] / searches, -3))


def gossip(network: Network) -> None:
    laptop = network.home('laptop')
    plain, lossy = results(laptop.start('gossip --peers 10000 --seed')), results(laptop.start('--loss'))
    network.page.states('have the message after # rounds', plain['roundsToAll'])
    network.page.states('this run takes # rounds', lossy['roundsToAll'])
    expect(round(plain['messagesPerPeer']) == 10, 'a peer does not send about ten copies')


def trees(network: Network) -> None:
    laptop = network.home('laptop')
    stp, plumtree = results(laptop.start('--protocol stp')), results(laptop.start('--protocol plumtree'))
    network.page.states('reaches # % of the survivors, and its repair takes # s', 100 * stp['reach'], stp['convergenceMs'] / 1000)
    network.page.states('all of them within # s', plumtree['convergenceMs'] / 1000)
    expect(plumtree['reach'] == 1, 'Plumtree has missed a peer')


def distributed_hash_table(network: Network) -> None:
    run = results(network.home('laptop').start('simulate kademlia'))
    network.page.states('in # hops, and asks # nodes', run['hops'], run['asked'])


def shared_state(network: Network) -> None:
    laptop = network.home('laptop')
    run = results(laptop.start('simulate documents'))
    network.page.states('# peers make # edits', run['editors'], run['edits'])
    network.page.states('all # copies are equal', run['equal'])
    laptop.shell('curl -ksSfo /dev/null ' + laptop.start('cursors kitchen').shows(r'https?://\S+/kitchen'))


def snapshots(network: Network) -> None:
    laptop = network.home('laptop')
    network.page.states('right in all # snapshots', 100 * results(laptop.start('starling simulate snapshots --runs 100'))['conserved'])
    expect(results(laptop.start('--channels off'), exit_code=1)['conserved'] == 0, 'a total is right without the channels')


def volunteer_computing(network: Network) -> None:
    laptop = network.home('laptop')
    one, two, trust = (results(laptop.start(words)) for words in ('--check one', '--check two', '--liars 0.2 --seed'))
    network.page.states('# % of the results are wrong', 100 * one['wrong'])
    network.page.states('# % still are, at # computations', 100 * two['wrong'], two['computations'])
    network.page.states('no wrong result, at # computations', trust['computations'])
    expect(trust['wrong'] == 0, 'a wrong result was accepted')
