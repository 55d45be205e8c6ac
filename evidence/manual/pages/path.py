from figures import results
from network import Network
from waiting import expect


def a_mix_of_nats(network: Network) -> None:
    mix = results(network.home('laptop').start('starling simulate nat-mix'))
    expect(mix['connectedMs'] <= 1000, 'a pair has needed more than a second')
    network.page.states('All # pairs are connected within a second. After a minute, # % are direct',
                        mix['pairs'], 100 * mix['direct'] / mix['pairs'])
