from figures import numbers
from network import Network


def a_mix_of_nats(network: Network) -> None:
    mix = network.home('laptop').start('starling simulate nat-mix')
    network.page.states('All # pairs are connected within a second. After a minute, # % are direct',
                        *numbers(mix, r'# of \d+ pairs connected within 1 s, # ?% directly'))
