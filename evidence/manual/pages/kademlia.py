from figures import results
from network import Network


def hops_among_a_million_nodes(network: Network) -> None:
    run = results(network.home('laptop').start_shell(network.page.quote(r'`([^`]*--measure hops[^`]*)`')))
    network.page.states('takes # hops and # rounds. The means are # and #, and theory predicts # hops',
                        *(run[key] for key in ('hops', 'rounds', 'hopsMean', 'roundsMean', 'hopsExpected')))


def eclipse(network: Network) -> None:
    laptop = network.home('laptop')
    command = 'starling simulate kademlia ' + network.page.quote(r'`(--measure eclipse[^`]*)`')
    network.page.states('# % of the searches find content', 100 * results(laptop.start_shell(command))['after'])
    network.page.states('With `--undefended`, # % do', 100 * results(laptop.start_shell(command + ' --undefended'))['after'])
