"""The scenarios of ./run, which names one and its folder. A scenario fails by raising an exception."""
import atexit, filecmp, json, os, signal, subprocess, sys, threading, time

from waiting import TIMEOUT, until

STARLING = os.environ['STARLING']
MIB = 1 << 20


def start(*command, **options):
    """Starts a process, which is killed when the scenario ends. The options are those of Popen."""
    process = subprocess.Popen(command, **{'stdin': subprocess.DEVNULL, **options})
    atexit.register(lambda: (process.kill(), process.wait()))
    return process


class Starling:
    """A running `starling` command. `events` holds its JSON lines, and `notes` the lines of its standard error."""

    def __init__(self, *arguments, **options):
        self.events, self.notes = [], []
        self.process = start(STARLING, *arguments, '--json', stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, **options)
        self._readers = [threading.Thread(target=read, daemon=True) for read in (self._read_events, self._read_notes)]
        for reader in self._readers:
            reader.start()

    def _read_events(self):
        for line in self.process.stdout:
            self.events.append(json.loads(line))

    def _read_notes(self):
        for line in self.process.stderr:
            self.notes.append(line)

    def event(self, name, seconds=TIMEOUT):
        """Waits for the first event with this name, and returns it."""
        def found():
            # The output is complete once both readers have finished, so this is tested before the search.
            closed = not any(reader.is_alive() for reader in self._readers)
            event = next((event for event in self.events if event['event'] == name), None)
            if closed and not event:
                raise RuntimeError(f'starling exited with {self.process.wait(10)} before "{name}": {"".join(self.notes).strip()}')
            return event
        try:
            return until(f'starling reports "{name}"', found, seconds)
        except TimeoutError as error:
            raise TimeoutError(f'{error}; its last output: {self.events[-5:]} {self.notes[-3:]}') from None


def interactive(*arguments):
    """A command that runs for as long as its standard input is open."""
    return Starling(*arguments, stdin=subprocess.PIPE)


def shared(place, name, bytes_=3 * MIB + 17):
    """A folder with one file of that name."""
    os.makedirs(place, exist_ok=True)
    with open(os.path.join(place, name), 'wb') as out:
        out.write(os.urandom(bytes_))
    return place


def once(place, *arguments):
    """Searches, downloads the first result and returns the `received` event.

    A peer announces its files after it has connected, and no event says when they are indexed, so a search without results is repeated.
    """
    deadline = time.monotonic() + TIMEOUT
    while True:
        ended = subprocess.run([STARLING, *arguments, '--get', '--json', '--output', place],
                               stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT)
        events = [json.loads(line) for line in ended.stdout.splitlines()]
        if any(event['event'] == 'found' for event in events) or time.monotonic() > deadline:
            break
    received = next((event for event in events if event['event'] == 'received'), None)
    if ended.returncode != 0 or not received:
        raise RuntimeError(f'it ended with {ended.returncode}: {ended.stderr.strip()} {events}')
    return received


def same(received, original):
    if not filecmp.cmp(received['path'], original, shallow=False):
        raise AssertionError(f'{received["path"]} is not {original}')


# ---- Gnutella

def gnutella(*arguments):
    return interactive('gnutella', *arguments)


def hub(port=6346):
    made = gnutella('--listen', f'81.2.3.1:{port}')
    made.event('listening')
    return made


def leaf(address, *arguments):
    made = gnutella('--listen', f'{address}:6346', '--connect', '81.2.3.1:6346', *arguments)
    made.event('neighbour')
    return made


def behind_a_firewall(place):
    hub()
    # The firewall: whoever connects to its address reaches nobody, since it says another one.
    leaf('81.2.3.2', shared(place + '/music', 'etude.ogg'), '--firewalled')
    received = once(place, 'gnutella', '--listen', '81.2.3.3:6346', '--connect', '81.2.3.1:6346', '--search', 'etude')
    same(received, place + '/music/etude.ogg')


def goes_on(place):
    """Both ends are killed half-way; the file is fetched to its end by the same command."""
    hub()
    original = shared(place + '/music', 'long.ogg', 600 * MIB) + '/long.ogg'
    shared(place + '/music', 'probe.ogg', 1)
    leaf('81.2.3.2', place + '/music')
    # Once the small file is found, the ultrapeer has the leaf's routing table.
    once(place, 'gnutella', '--listen', '81.2.3.3:6346', '--connect', '81.2.3.1:6346', '--search', 'probe')
    command = ['gnutella', '--listen', '81.2.3.3:6346', '--connect', '81.2.3.1:6346', '--search', 'long', '--get', '--output', place]
    first = start(STARLING, *command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    part = place + '/long.ogg.part'
    until('a part', lambda: os.path.exists(part) and os.path.exists(part + '.has') and os.path.getsize(part + '.has') > 40)
    first.send_signal(signal.SIGKILL)
    first.wait()
    if os.path.exists(place + '/long.ogg'):
        raise AssertionError('it was there before it could be killed')
    ended = subprocess.run([STARLING, *command], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT)
    if ended.returncode != 0 or 'resuming' not in ended.stderr:
        raise AssertionError(f'it ended with {ended.returncode}: {ended.stderr}')
    same({'path': place + '/long.ogg'}, original)


def protocol_04(place):
    first = gnutella('--role', 'servent', '--listen', '81.2.3.1:6346')
    first.event('listening')
    second = gnutella(shared(place + '/music', 'old.ogg'), '--role', 'servent', '--listen', '81.2.3.2:6346', '--connect', '81.2.3.1:6346')
    second.event('neighbour')
    received = once(place, 'gnutella', '--role', 'servent', '--listen', '81.2.3.3:6346', '--connect', '81.2.3.1:6346', '--search', 'old')
    same(received, place + '/music/old.ogg')


def gtk(place, address, ultrapeer, files):
    home = place + '/gtk'
    os.makedirs(home)
    with open(home + '/config_gnet', 'w') as out:
        out.write(f'''listen_port = 6346
forced_local_ip = "{address}"
force_local_ip = TRUE
bind_to_forced_local_ip = TRUE
configured_peermode = {2 if ultrapeer else 0}
allow_firewalled_ultra = TRUE
enable_upnp = FALSE
enable_natpmp = FALSE
enable_shell = TRUE
enable_local_socket = TRUE
online_mode = TRUE
shared_dirs = "{files}"
''')
    # It refuses to run as root, which this namespace makes of everybody.
    user = ['unshare', '-U', '--map-user=1000', 'env', 'GTK_GNUTELLA_DIR=' + home, 'HOME=' + home]
    program = os.environ['STARLING_GTK_GNUTELLA']
    log = open(place + '/gtk.log', 'w')
    start(*user, program, '--topless', '--no-dbus', '--no-supervise', '--no-restart', stdout=log, stderr=log)

    def shell(*lines):
        try:
            return subprocess.run([*user, program, '--shell'], input='\n'.join([*lines, 'quit', '']), capture_output=True,
                                  text=True, errors='replace', timeout=5).stdout
        except subprocess.TimeoutExpired:
            return ''
    until('gtk-gnutella listens', lambda: '6346' in shell('status'), 90)
    return shell


def gtk_above(place):
    """gtk-gnutella relays: what it shares is found and fetched, it fetches ours, and it passes on a request to connect."""
    shell = gtk(place, '81.2.3.4', True, shared(place + '/theirs', 'polonaise.ogg'))
    owner = gnutella(shared(place + '/ours', 'barcarolle.ogg'), '--listen', '81.2.3.4:6347', '--connect', '81.2.3.4:6346', '--firewalled')
    program = owner.event('neighbour')['program']
    if 'gtk-gnutella' not in program:
        raise AssertionError(f'the neighbour is {program}')
    until('gtk-gnutella shares its file', lambda: 'Shares 1 file' in shell('status'))
    time.sleep(20)
    # It knows its neighbours by address and port; here they all come from one address.
    seeker = ['gnutella', '--listen', '81.2.3.4:6348', '--connect', '81.2.3.4:6346', '--search']
    same(once(place, *seeker, 'polonaise'), place + '/theirs/polonaise.ogg')
    same(once(place, *seeker, 'barcarolle'), place + '/ours/barcarolle.ogg')
    other = gnutella(shared(place + '/more', 'mazurka.ogg'), '--listen', '81.2.3.2:6346')
    other.event('listening')
    shell('download add http://81.2.3.2:6346/get/1/mazurka.ogg')

    def fetched():
        return [f'{at}/mazurka.ogg' for at, _, files in os.walk(place + '/gtk') if 'mazurka.ogg' in files]
    until('gtk-gnutella has fetched our file', fetched)
    until('it is whole', lambda: filecmp.cmp(fetched()[0], place + '/more/mazurka.ogg', shallow=False))


def gtk_below(place):
    """gtk-gnutella is a leaf of ours, with the settings that it brings."""
    hub()
    shell = gtk(place, '81.2.3.4', False, shared(place + '/theirs', 'waltz.ogg'))
    shell('node add 81.2.3.1:6346')
    until('it is a leaf of ours', lambda: 'Starling' in shell('nodes'))
    until('gtk-gnutella shares its file', lambda: 'Shares 1 file' in shell('status'))
    time.sleep(20)
    received = once(place, 'gnutella', '--listen', '81.2.3.3:6346', '--connect', '81.2.3.1:6346', '--search', 'waltz')
    same(received, place + '/theirs/waltz.ogg')


def bun(place):
    """GnutellaBun finds and fetches our file, and we fetch its."""
    hub()
    leaf('81.2.3.2', shared(place + '/music', 'moonlight.ogg'))
    shared(place + '/bun/downloads', 'sunrise.ogg')
    run = [os.environ.get('STARLING_BUN', 'bun'), 'run', 'bin/gnutella.ts']
    where = os.environ['STARLING_GNUTELLABUN']
    config = place + '/bun/config.json'
    subprocess.run([*run, 'init', '--config', config], cwd=where, check=True, stdout=subprocess.DEVNULL)
    with open(config) as text:
        settings = json.load(text)
    settings['config'].update(listen_ip='81.2.3.5', advertised_ip='81.2.3.5', gwebcache_urls=[])
    with open(config, 'w') as out:
        json.dump(settings, out)
    steps = ['sleep 2', 'connect 81.2.3.1:6346', 'sleep 3', 'query moonlight', 'sleep 4', 'results', 'download 1', 'sleep 30', 'quit']
    start(*run, 'run', '--config', config, *[word for step in steps for word in ('--exec', step)], cwd=where, stdout=subprocess.DEVNULL)
    theirs = place + '/bun/downloads/moonlight.ogg'
    until('GnutellaBun has fetched our file', lambda: os.path.exists(theirs) and os.path.getsize(theirs) == 3 * MIB + 17)
    same({'path': theirs}, place + '/music/moonlight.ogg')
    received = once(place, 'gnutella', '--listen', '81.2.3.3:6346', '--connect', '81.2.3.1:6346', '--search', 'sunrise')
    same(received, place + '/bun/downloads/sunrise.ogg')


# ---- Napster

def napster(place, server):
    owner = interactive('napster', shared(place + '/music', 'Nocturne (für Anna).mp3'), '--server', server, '--listen', '81.2.3.1:0', '--nick', 'anna')
    owner.event('joined')
    firewalled = interactive('napster', shared(place + '/hidden', 'etude.mp3'), '--server', server, '--listen', '81.2.3.1:0', '--nick', 'berta', '--firewalled')
    firewalled.event('joined')
    seeker = ['napster', '--server', server, '--listen', '81.2.3.1:0', '--search']
    same(once(place, *seeker, 'nocturne anna'), place + '/music/Nocturne (für Anna).mp3')
    same(once(place, *seeker, 'etude'), place + '/hidden/etude.mp3')


def our_server(place):
    server = interactive('napster', '--serve', '--listen', '81.2.3.1:8888')
    server.event('listening')
    napster(place, '81.2.3.1:8888')


def opennap(place):
    for name in ['users', 'channels', 'servers', 'filter', 'motd']:
        open(f'{place}/{name}', 'w').close()
    with open(place + '/config', 'w') as out:
        out.write(f'server_ports 8888\nlisten_addr 81.2.3.1\nconfig_dir {place}\n')
    start('unshare', '-U', '--map-user=1000', os.environ['STARLING_OPENNAP'], '-c', place + '/config',
          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    until('opennap listens', lambda: subprocess.check_output(['ss', '-Hltn', 'sport = :8888']))
    napster(place, '81.2.3.1:8888')


globals()[sys.argv[1]](sys.argv[2])
