from figures import numbers
from network import Network


def _compare_table(network: Network, command: str, rows: dict[str, str]) -> None:
    """Each cell has the longer silence of the two routers."""
    simulation = network.home('laptop').start_shell(command)
    for traffic, row in rows.items():
        silences = [max(numbers(simulation, f"^{traffic} +{side}'s router +{change}: +interrupted for +# ms")[0]
                        for side in ('requester', 'responder')) / 1000
                    for change in ('loses mappings', 'changes address')]
        network.page.states(row + ' | # s | # s |', *silences)


def _command(network: Network) -> str:
    return network.page.quote(r'`(starling simulate nat-changes[^`]*)`')


def a_router_restarts(network: Network) -> None:
    _compare_table(network, _command(network), {
        'tcp': 'which the application reopens after a failure', 'quic': 'the same over QUIC', 'srp': 'a [group](srp.md)'})


def a_symmetric_router_restarts(network: Network) -> None:
    _compare_table(network, _command(network) + ' ' + network.page.quote(r'`(--kind [^`]*)`'), {
        'tcp': '(`--kind sym`)', 'quic': 'over QUIC behind symmetric NATs', 'srp': 'a group behind symmetric NATs'})
