"""The checks of `run`, which starts this script in a network namespace that has only loopback."""
import http.client
import json
import os
import re
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

from harness import TIMEOUT, Starling, check, expect, finish, until

WORK, PACKAGED = Path(sys.argv[1]), Path(sys.argv[2])
CONFIG, CREDENTIALS = WORK / 'seed.toml', WORK / 'turn-credentials'
METRICS, MAILBOX, TRANSIT = 9464, 4000, 4001
LISTED, UNLISTED = '127.0.0.2', '127.0.0.1'
SETTINGS = {'listen': '127.0.0.1:9001', 'all': True, 'metrics': f'127.0.0.1:{METRICS}', 'log-format': 'json', 'log-level': 'debug'}
ALLOW_LISTS = {f'{service}-allow': [LISTED] for service in ('relay', 'mailbox', 'transit', 'turn')}


class ServiceManager:
    """Receives notifications as systemd does. A name that begins with @ is in the abstract namespace."""

    def __init__(self, name):
        self.messages = []
        self.environment = {**os.environ, 'NOTIFY_SOCKET': name, 'WATCHDOG_USEC': '1000000'}
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self._socket.bind(re.sub('^@', '\0', name))
        threading.Thread(target=self._receive, daemon=True).start()

    def _receive(self):
        while True:
            self.messages.append(self._socket.recv(4096).decode())

    def states(self):
        return [message for message in self.messages if message != 'WATCHDOG=1']


def configure(settings):
    CONFIG.write_text('[seed]\n' + ''.join(f'{key} = {json.dumps(value)}\n' for key, value in settings.items()))


def request(path, port=METRICS, source=UNLISTED, method='GET', **headers):
    connection = http.client.HTTPConnection('127.0.0.1', port, timeout=TIMEOUT, source_address=(source, 0))
    connection.request(method, path, headers=headers)
    response = connection.getresponse()
    return response.status, response.read().decode()


def metric(series):
    status, text = request('/metrics')
    expect(status == 200, f'/metrics responded with {status}: {text}')
    return next((float(line.rsplit(' ', 1)[1]) for line in text.splitlines() if line.startswith(series + ' ')), 0)


def refusals(service, reason='not-allowed'):
    return metric(f'starling_refusals_total{{reason="{reason}",service="{service}"}}')


def logged(**fields):
    """Waits for a record whose fields contain these texts, and returns it. Every line of the log must be JSON."""
    def found():
        records = map(json.loads, list(seed.notes))
        return next((record for record in records if all(text in record.get(name, '') for name, text in fields.items())), None)
    return until(f'the log has {fields}', found)


def reload():
    before = len(manager.states())
    seed.process.send_signal(signal.SIGHUP)
    until('the reload is complete', lambda: len(manager.states()) == before + 2)
    return manager.states()[before:]


def transit_client(source):
    client = socket.create_connection(('127.0.0.1', TRANSIT), TIMEOUT, (source, 0))
    client.sendall(b'please relay ' + b'a' * 64 + b'\n')
    return client


def is_disconnected(connect):
    try:
        return connect().recv(16) == b''
    except ConnectionError:
        return True


def turn_works():
    user = CREDENTIALS.read_text().strip()
    return Starling('netcheck', '--reflector', '127.0.0.1:3478', '--turn', f'{user}@127.0.0.1:3478').event('netcheck')['turn']['works']


def starts():
    listening = seed.event('listening')
    expect(listening['metrics'] == f'http://127.0.0.1:{METRICS}/metrics', listening)
    until('READY=1 and two watchdog messages', lambda: manager.states() == ['READY=1'] and len(manager.messages) > 2)
    statuses = [request(path)[0] for path in ('/healthz', '/readyz', '/other')]
    statuses += [request('/metrics', method='POST')[0], request('/metrics', Host='example.org')[0]]
    expect(statuses == [200, 200, 404, 405, 403], statuses)


def refuses_unlisted_clients():
    Starling('host', '--bootstrap', seed.event('listening')['relay'][0], '--listen', '/ip4/127.0.0.1/tcp/0')
    expect(request('/v1', MAILBOX)[0] == 403 and request('/v1', MAILBOX, LISTED)[0] == 200, 'the mailbox server ignores its list')
    expect(is_disconnected(lambda: transit_client(UNLISTED)), 'the transit relay ignores its list')
    expect(not turn_works(), 'the TURN server ignores its list')
    for service in ('relay', 'mailbox', 'transit', 'turn'):
        logged(logger=service, reason='not-allowed', address=UNLISTED)
        expect(refusals(service) >= 1, f'no refusal of {service} was counted')


def limits_the_log():
    for _ in range(40):
        request('/v1', MAILBOX)
    expect(refusals('mailbox') == 41, 'not every refusal was counted')
    lines = sum('"logger":"mailbox"' in line for line in seed.notes)
    expect(lines <= 12, f'{lines} lines were logged')


def keeps_its_settings():
    CONFIG.write_text('[seed]\nall = true\nno-such-key = 1\n')
    reload()
    expect(re.search(r'\b3\b', logged(level='error', error='no-such-key')['error']), 'the error has no line number')
    configure({**SETTINGS, 'turn-user': [':misplaced-password']})
    reload()
    logged(level='error', error='--turn-user')
    expect(metric('starling_config_reloads_total{status="error"}') == 2, 'the failures were not counted')
    configure({**SETTINGS, 'all': False, 'listen': '127.0.0.1:9002'})
    reload()
    logged(level='warn', message='restart', settings='all,listen')
    expect(request('/v1', MAILBOX)[0] == 403, 'the allow-list was lost')


def reloads():
    pair = [transit_client(LISTED), transit_client(LISTED)]
    expect(all(client.recv(16) == b'ok\n' for client in pair), 'the listed clients were not joined')
    configure({**SETTINGS, 'transit-allow': [UNLISTED]})
    began = time.monotonic()
    reloading, ready = reload()
    stamp = re.fullmatch(r'RELOADING=1\nMONOTONIC_USEC=(\d+)', reloading)
    expect(stamp and began <= int(stamp[1]) / 1e6 <= time.monotonic() and ready == 'READY=1', [reloading, ready])
    expect(is_disconnected(lambda: pair[0]) and refusals('transit', 'revoked') == 2, 'the removed clients stay connected')
    Starling('host', '--bootstrap', seed.event('listening')['relay'][0], '--listen', '/ip4/127.0.0.1/tcp/0')
    expect(request('/v1', MAILBOX)[0] == 200 and turn_works(), 'a removed allow-list still applies')
    until('the relay grants a reservation', lambda: metric('libp2p_relaysvc_reservations_total{type="opened"}') >= 1)
    logged(level='debug', logger='relay', message='granted a reservation')


def exports_valid_metrics():
    text = request('/metrics')[1]
    lint = subprocess.run(['promtool', 'check', 'metrics'], input=text, text=True, capture_output=True, timeout=TIMEOUT)
    expect(lint.returncode == 0, lint.stdout + lint.stderr)
    for part in ('mailbox', 'transit', 'turn', 'stun', 'srp', 'dht', 'process'):
        expect(f'\nstarling_{part}_' in text, f'there is no metric for {part}')
    labels = 'dir="inbound",early_muxer="true",ip_version="ip4",muxer="/yamux/1.0.0",security="/noise",transport="tcp"'
    expect(metric(f'libp2p_swarm_connections_opened_total{{{labels}}}') >= 2, 'the connections lack go-libp2p\'s labels')
    unwanted = re.findall(r'.*(?:12D3Koo|127\.0\.0|starling_other).*', text)
    expect(not unwanted, f'a metric has a peer id, an address or no definition: {unwanted}')
    return f'{text.count("# TYPE")} metrics'


def stops_without_having_logged_a_secret():
    seed.process.terminate()
    expect(seed.process.wait(TIMEOUT) == 143, f'the exit code is {seed.process.returncode}')
    until('STOPPING=1', lambda: manager.states()[-1] == 'STOPPING=1')
    logged(message='stopping')
    logged(logger='mailbox', message='omitted further refusals')
    output = ''.join(seed.notes) + json.dumps(seed.events)
    expect(CREDENTIALS.read_text().strip().split(':')[1] not in output and 'misplaced-password' not in output, 'a password was printed')
    expect(CREDENTIALS.stat().st_mode & 0o777 == 0o600, 'other users can read the credentials')


def ends_on_hangup_without_a_file():
    other = ServiceManager(str(WORK / 'notify'))
    plain = Starling('seed', '--all', env=other.environment)
    expect('credential' in plain.event('listening')['turn'], 'the released field "credential" is missing')
    until('READY=1', other.states)
    plain.process.send_signal(signal.SIGHUP)
    expect(plain.process.wait(TIMEOUT) == 129, f'the exit code is {plain.process.returncode}')
    until('the warning', lambda: plain.notes)
    expect(len(plain.notes) == 1 and plain.notes[0].startswith('starling seed: all services listen on 127.0.0.1'), plain.notes)


def accepts_the_packaged_file():
    CONFIG.write_text(re.sub(r'(?m)^#(?!bootstrap)(?=[a-z])', '', PACKAGED.read_text()))
    expect('turn' in Starling('seed', '--config', CONFIG).event('listening'), 'not all services run')


signal.signal(signal.SIGHUP, signal.SIG_DFL)  # Under nohup, the seeds would inherit an ignored signal.
manager = ServiceManager('@starling-operations')
configure({**SETTINGS, **ALLOW_LISTS})
seed = Starling('seed', '--config', CONFIG, '--turn-credentials-file', CREDENTIALS, env=manager.environment, outlives_check=True)
check('the seed is ready and healthy, and notifies an abstract socket', starts)
check('each service refuses, counts and logs a client that is not on its allow-list', refuses_unlisted_clients)
check('a flood of refusals is counted in full and logged in part', limits_the_log)
check('an invalid file, or one that needs a restart, leaves the allow-lists in force', keeps_its_settings)
check('SIGHUP applies new allow-lists', reloads)
check('promtool accepts the metrics', exports_valid_metrics)
check('the seed stops in order, and has logged no password', stops_without_having_logged_a_secret)
seed.process.kill()
check('without a file, SIGHUP ends the seed, which has only warned of loopback', ends_on_hangup_without_a_file)
check('the packaged file is valid with its commented keys enabled', accepts_the_packaged_file)
finish()
