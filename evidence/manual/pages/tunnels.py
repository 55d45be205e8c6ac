from network import Network
from premises import CODE, REACHABLE, enter_code, homes_with_profiles, log_in, paired_homes, start_seed, start_ssh_server, start_web_server
from waiting import expect

TICKET = r'starling[a-z2-7]{40,}'


def pair_and_use_ssh(network: Network) -> None:
    network.has_public('ipfs', 'wormhole')
    desktop, laptop = network.home('desktop'), network.home('laptop')
    for machine in (desktop, laptop):
        machine.run('starling init').prints('created the identity')
    pair = desktop.start('pair laptop')
    enter_code(laptop.start('pair desktop'), pair.shows(CODE))
    pair.exits()

    start_ssh_server(desktop, laptop)
    desktop.run('expose 22')
    desktop.start('starling up').prints(REACHABLE)
    laptop.run('contacts ssh')
    log_in(laptop.start('ssh desktop'), desktop).type('exit').exits()
    film = laptop.write_random('film', 5_000_000)
    laptop.shell('scp -O film desktop:')
    desktop.has('film', film)


def seeds_and_tickets(network: Network) -> None:
    seeds = {name: start_seed(network, name) for name in ('seed', 'a', 'b')}
    desktop, laptop = network.home('desktop'), network.home('laptop')
    laptop.run('init seed.')
    desktop.run('init a.')
    seeds['a'].interrupt()
    desktop.run('service install')
    network.placeholders['starlingaefcmab…'] = desktop.run('starling id').shows(TICKET)
    laptop.run('contacts add')
    laptop.shell('starling ping desktop').prints('5 of 5 answered')
    laptop.run('contacts list').prints('^desktop')
    laptop.run('contacts remove')
    expect('desktop' not in laptop.run('contacts list').text(), 'the removed contact is still listed')

    desktop.shell('starling contacts add laptop ' + laptop.run('starling id').prints(TICKET))
    desktop.run('expose 22')
    desktop.run('contacts rename')
    desktop.run('starling config').prints('travel')


def forward_ports(network: Network) -> None:
    desktop, laptop = paired_homes(network)
    start_web_server(desktop)
    desktop.start('web --allow').prints(REACHABLE)
    laptop.start('forward desktop web').prints('leads to web')
    laptop.run('curl').prints('^welcome$')

    desktop.start_shell('dnsmasq --no-daemon --conf-file= --no-resolv --host-record=example.org,192.0.2.80', as_root=True).prints('started')
    desktop.start('expose 53/udp').prints('is exposed')
    laptop.start('forward desktop dns').prints('leads to dns')
    laptop.run('dig').prints(r'A\s+192.0.2.80')


def declare_several_tunnels(network: Network) -> None:
    start_seed(network)
    desktop, nas = homes_with_profiles(network, 'desktop', 'nas')
    start_web_server(nas)
    desktop.shell('starling contacts add nas ' + nas.start_shell('starling expose 8000 --name rsync --public').prints(TICKET))
    desktop.run('--public --save')
    desktop.run('forward nas')
    desktop.run('starling config').prints('(?s)web.*8730')
    up = desktop.start('starling up')
    up.prints('leads to rsync')
    desktop.shell('curl -sS http://127.0.0.1:8730/').prints('^welcome$')
    desktop.run('--unset expose.web')
    up.prints('web.*(removed|ended)|(removed|ended).*web')
