from figures import numbers, results
from network import Network
from waiting import expect


def topics(network: Network) -> None:
    laptop = network.home('laptop')
    large = laptop.start_shell(network.page.quote(r'`(\./starling simulate topics[^`]*)`'))
    network.page.states('reaches all peers after # ms', results(large)['maxMs'])
    silent = laptop.start_shell('starling simulate topics ' + network.page.quote(r'`([^`]*--silent[^`]*)`'))
    times = [ms / 1000 for ms in numbers(silent, r'\(p99Ms\) .* range #\.\.#')]
    network.page.states('99 % of them within # to # s', *times)
    expect(numbers(silent, r'\(delivered\) +# in every run') == [1], 'a message was lost')


def groups_without_anti_entropy(network: Network) -> None:
    simulation = network.home('laptop').start_shell(network.page.quote(r'`(\./starling simulate srp --anti-entropy off)`'))
    network.page.states('reaches # % of the peers', 100 * results(simulation)['coverageAt2500ms'])
