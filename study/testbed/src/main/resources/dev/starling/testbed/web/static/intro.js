// The strip above the network: what the peers are, and the switch between the SRP network and the libp2p network.
import { store, live, onChange } from './store.js';
import { replaceRun, hasEnded } from './run.js';
import { algorithm } from './snapshot-scene.js';
import { tabStorage } from './storage.js';
import { counted, element } from './tables.js';
import { $, onClick } from './parts.js';

const STREAMS_KEY = 'starling-libp2p-transport';
const TRANSPORTS = { tcp: 'TCP', ws: 'WebSocket', quic: 'QUIC' };

const isSrp = () => live.run.transport === 'udp';
/** Returns the libp2p transport that was last used in this tab, so that switching back restores it. */
const streams = () => [tabStorage.getItem(STREAMS_KEY)].find(name => TRANSPORTS[name]) ?? 'tcp';

function describe() {
  const where = live.clock.simulated ? 'in a simulated network' : 'on this machine';
  const how = isSrp() ? 'the Stream Relay Protocol (SRP) over UDP' : `libp2p streams over ${TRANSPORTS[live.run.transport]}`;
  $('intro-text').replaceChildren(element('b', `${counted(store.peers.size, 'peer')} ${where}`), `, using ${how}. `,
    element('span', `Circles are peers, each with its own keys, and lines are links.${store.seeds.size ? ' Bootstrap nodes introduce the peers.' : ''}`));
}

function offer() {
  for (const [id, chosen] of [['use-srp', isSrp()], ['use-libp2p', !isSrp()]]) {
    $(id).setAttribute('aria-pressed', String(chosen));
    $(id).disabled = hasEnded();
  }
  document.querySelectorAll('.algorithm').forEach(name => { name.textContent = algorithm(); });
}

const switchTo = transport => transport !== live.run.transport && replaceRun('/api/switch', { transport });

onClick({ 'use-srp': () => switchTo('udp'), 'use-libp2p': () => switchTo(streams()), 'start-lesson': () => $('learn').click() });

$('more').open = tabStorage.getItem('starling-more') === 'true';
$('more').addEventListener('toggle', () => tabStorage.setItem('starling-more', $('more').open));

onChange(what => {
  if (what.has('all') && !isSrp()) {
    tabStorage.setItem(STREAMS_KEY, live.run.transport);
  }
  if (what.has('all') || what.has('ended')) {
    offer();
  }
  if (what.has('all') || what.has('nodes')) {
    describe();
  }
});
