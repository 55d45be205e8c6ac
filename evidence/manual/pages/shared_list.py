import re

from network import Network
from premises import CODE, PEER_ID


def ann_and_ben_share_a_list_until_ben_is_removed(network: Network) -> None:
    laptop = network.home('laptop')
    laptop.write('SharedList.java', network.page.listings('java')[0])
    network.placeholders['ANN_ID'] = laptop.run('Ann id').shows(PEER_ID)
    seed = laptop.start('seed --listen')
    network.placeholders['SEED_ID'] = seed.prints(f'/p2p/({PEER_ID})')
    laptop.run('Ann create').prints('^the keeper has everything$')
    laptop.run('Ann add milk')

    invite = laptop.start('Ann invite')
    network.placeholders['CODE'] = invite.shows(CODE)
    laptop.run('Ben join').prints(r'^- milk \(Ann\)$')
    invite.type('').exits()

    laptop.run('Ben add bread')
    laptop.run('Ann show').shows('^' + re.escape(network.page.listings('text')[0].strip()) + '$')

    laptop.run('Ann remove')
    laptop.run('Ann add cake').prints(r'^- bread \(Ben\)\n- cake \(Ann\)$')
    laptop.run('Ben show').prints('^' + network.page.quote(r"program prints `([^`]+)`") + '$')
    seed.interrupt()
