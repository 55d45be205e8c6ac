from network import Network


def compute_the_samples(network: Network) -> None:
    desktop = network.home('desktop')
    desktop.run('--out primes/', seconds=400).prints('starling volunteer')
    desktop.has('primes/1000000.txt', b'78498\n')
    desktop.run('--local', seconds=400)
    desktop.shell('cat results/*').prints('(?s)168.*1229.*9592.*41538.*78498')


def volunteer_a_computer(network: Network) -> None:
    desktop, laptop = network.lan('desktop', 'laptop')
    # The owner would otherwise finish the samples before a volunteer has started.
    job = desktop.start_shell(network.page.command('--out primes/', 'desktop') + ' --cores 0 --copies 1')
    network.placeholders.update(VALUE=job.prints(r'STARLING_SECRET=(\w+) '))
    volunteer = laptop.start('volunteer --mdns')
    job.exits(seconds=400)
    desktop.has('primes/1000000.txt', b'78498\n')
    volunteer.interrupt()


def volunteer_at_night(network: Network) -> None:
    desktop, laptop = network.lan('desktop', 'laptop')
    job = desktop.start_shell(network.page.command('--out primes/', 'desktop') + ' --cores 0 --copies 1 --open')
    address = job.prints(r'--bootstrap (\S+)\s')
    # In this time zone, it is the hour after midnight.
    zone = 'TZ=Etc/GMT$(printf %+d $((($(date -u +%-H) + 12) % 24 - 12))) '
    laptop.start_shell(zone + network.page.command('--hours', 'laptop').replace('ADDR', address))
    job.exits(seconds=400)
    desktop.has('primes/1000000.txt', b'78498\n')
