from machine import Machine
from network import Network
from premises import CODE, REACHABLE, SEED_READY, enter_code, homes_with_profiles, log_in, start_seed, start_ssh_server


def _create_fleet(desktop: Machine, laptop: Machine) -> None:
    desktop.run('fleet create').shows('fleet.key')
    add = desktop.start('fleet add laptop')
    enter_code(laptop.start('starling fleet join'), add.shows(CODE))
    add.exits()


def grant_access_and_remove_a_machine(network: Network) -> None:
    start_seed(network)
    desktop, laptop = homes_with_profiles(network, 'desktop', 'laptop')
    start_ssh_server(desktop, laptop)
    _create_fleet(desktop, laptop)
    for machine in (desktop, laptop):
        machine.start('starling up').prints(REACHABLE)
    laptop.run('starling fleet list').prints('desktop')
    for words in ('expose 22', 'up.inbox ~', 'up.inbox-allow'):
        desktop.run(words)
    laptop.run('contacts ssh')
    login = log_in(laptop.start('ssh desktop'), desktop)
    photo = laptop.write_random('photo')
    laptop.shell('starling send photo --to desktop')
    desktop.has('Inbox/photo', photo)

    removal = desktop.start('fleet remove')
    removal.prints(r'Continue\?')
    removal.type('y').exits()
    login.exits(255)
    laptop.start('ssh desktop').exits(255)


def use_a_member_as_the_seed(network: Network) -> None:
    seed = start_seed(network)
    desktop, laptop = homes_with_profiles(network, 'desktop', 'laptop')
    _create_fleet(desktop, laptop)
    server = network.server()
    add = desktop.start_shell('starling fleet add server')
    server.shell(f'starling init seed.example.org && starling fleet join {add.prints(CODE)}')
    add.exits()
    seed.interrupt()

    server.run('up.relay')
    server.run('--unset bootstrap')
    server.start('starling up').prints('up as')
    laptop.run('init server')
    laptop.start('starling up').prints(REACHABLE)
    desktop.shell('starling init server.example.org && starling ping laptop').prints('5 of 5 answered')


def replace_the_machine_with_the_key(network: Network) -> None:
    start_seed(network)
    desktop, laptop = homes_with_profiles(network, 'desktop', 'laptop')
    _create_fleet(desktop, laptop)
    laptop.start('starling up').prints(REACHABLE)
    spare = network.home('spare')
    spare.write('fleet.key', desktop.read('.local/share/starling/fleet.key'))
    desktop.power_off()

    spare.run('init seed')
    spare.run('--restore').prints('joined the fleet as desktop')
    spare.run('fleet list').prints('removed')


def replace_the_fleet_after_a_theft_of_its_key(network: Network) -> None:
    start_seed(network)
    spare, laptop = homes_with_profiles(network, 'spare', 'laptop')
    spare.shell('starling fleet create desktop')
    add = spare.start_shell('starling fleet add laptop')
    laptop.shell(f'starling fleet join {add.prints(CODE)}')
    add.exits()

    spare.run('fleet leave')
    spare.run('fleet create')
    add = spare.start('fleet add laptop')
    enter_code(laptop.start('join --force'), add.shows(CODE)).prints('joined the fleet as laptop')
    add.exits()


def use_a_seed_on_port_443(network: Network) -> None:
    server = network.server('seed')
    server.start_shell('sysctl net.ipv4.ip_unprivileged_port_start=0', as_root=True).exits()
    server.start('--listen 192.0.2.7:443').prints(SEED_READY)
    desktop, laptop = network.home('desktop'), network.home('laptop')
    for machine in (desktop, laptop):
        machine.run('init seed.example.org:443')
    _create_fleet(desktop, laptop)


def restart_after_an_upgrade(network: Network) -> None:
    start_seed(network)
    desktop, = homes_with_profiles(network, 'desktop')
    desktop.shell('starling service install')
    desktop.run('service install')
    desktop.run('starling status').prints('up')
