from figures import numbers
from network import Network
from waiting import expect


def topics(network: Network) -> None:
    laptop = network.home('laptop')
    large = laptop.start_shell(network.page.quote(r'`(\./starling simulate topics[^`]*)`'))
    network.page.states('reaches all peers after # ms', *numbers(large, 'all within # ms'))
    silent = laptop.start_shell('starling simulate topics ' + network.page.quote(r'`([^`]*--silent[^`]*)`'))
    times = [numbers(silent, f'seed {seed}: .*99 % within # ms')[0] / 1000 for seed in range(1, 6)]
    network.page.states('99 % of them within # to # s', min(times), max(times))
    expect(numbers(silent, 'at least # % delivered') == [100], 'a message was lost')


def groups_without_anti_entropy(network: Network) -> None:
    simulation = network.home('laptop').start_shell(network.page.quote(r'`(\./starling simulate srp --anti-entropy off)`'))
    network.page.states('reaches # % of the peers', *numbers(simulation, r'runs: mean # % delivered'))
