from machine import Machine
from network import Network
from premises import CID, homes_with_profiles
from terminal import Terminal

MIB = 1 << 20


def _add_site(network: Network, machine: Machine) -> Terminal:
    add = machine.start('ipfs add site')
    add.prints('announced')
    add.prints('(?s)p2p-circuit.*serving baf')
    network.placeholders['CID'] = add.shows(CID)
    return add


def add_fetch_publish_and_browse(network: Network) -> None:
    network.has_public('ipfs')
    desktop, laptop = homes_with_profiles(network, 'desktop', 'laptop', seed='')
    film = desktop.write_random('site/film.mp4', 12 * MIB)
    desktop.write_random('site/images/cat.jpg')
    desktop.write('site/index.html', 'welcome\n')
    add = _add_site(network, desktop)
    laptop.run('get CID --output')
    laptop.has('site/film.mp4', film)
    laptop.run('ipfs ls').prints('cat.jpg')
    laptop.run('--offset')
    laptop.has('part', film[10 * MIB:11 * MIB])
    laptop.start('ipfs gateway').prints('8080')
    laptop.shell(f'curl -sSL http://localhost:8080/ipfs/{network.placeholders["CID"]}').prints('^welcome$')

    network.placeholders['k51…'] = name = desktop.run('name publish').prints(r'k51\w+')
    add.interrupt()
    desktop.write('site/index.html', 'welcome back\n')
    _add_site(network, desktop)
    desktop.run('name publish').prints(name)
    saved = laptop.run('starling ipfs get /ipns/k51…').prints(r'^saved:? ([^\s,:]+)')
    laptop.has(f'{saved}/index.html', b'welcome back\n')


def linked_data(network: Network) -> None:
    network.has_public('ipfs')
    laptop, = homes_with_profiles(network, 'laptop', seed='')
    image = network.lab.put_into_ipfs('raw', 'a picture')
    network.placeholders['CID'] = network.lab.put_into_ipfs('dag-json', f'{{"authors":["Ann"],"image":{{"/":"{image}"}}}}')
    laptop.run('get CID/image')
    laptop.has('image', b'a picture')
    laptop.run('--codec').prints('"Ann"')
    laptop.run('ipfs export')
    laptop.shell('grep -c "a picture" all.car && grep -c authors all.car')
