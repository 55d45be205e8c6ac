import re

from network import Network


def a_later_subscriber_receives_the_message(network: Network) -> None:
    laptop = network.home('laptop')
    for program in network.page.listings('java'):
        laptop.write(re.search(r'public class (\w+)', program)[1] + '.java', program)
    laptop.start('seed --listen').prints('listens on')
    laptop.run('Publish.java')
    laptop.run('Subscribe.java').prints('^' + network.page.quote(r'publish\("([^"]+)"') + '$')
