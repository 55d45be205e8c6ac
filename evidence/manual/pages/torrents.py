from network import Network


def create_seed_and_get(network: Network) -> None:
    network.has_public('mainline_dht')
    server, laptop = network.server(), network.home('laptop')
    photo = server.write_random('holiday/beach.jpg')
    link = server.run('torrent create').shows(r"magnet:[^\s']+")
    seeder = server.start('torrent seed')
    laptop.shell(f"starling torrent get '{link}'").prints('^saved')
    laptop.has('holiday/beach.jpg', photo)
    seeder.interrupt()


def get_through_a_tracker(network: Network) -> None:
    server, mirror, laptop = network.server(), network.server('mirror'), network.home('laptop')
    tracker = server.start('starling tracker').shows(rf'http://{server.address}\S+announce')
    image = mirror.write_random('debian.iso', 5_000_000)
    mirror.shell(f'starling torrent create debian.iso --tracker {tracker} --trackers-only')
    mirror.start_shell('starling torrent seed debian.iso.torrent').prints('seeding|Ctrl-C')
    laptop.write('debian.iso.torrent', mirror.read('debian.iso.torrent'))
    laptop.run('torrent get').prints('^saved')
    laptop.has('debian.iso', image)
