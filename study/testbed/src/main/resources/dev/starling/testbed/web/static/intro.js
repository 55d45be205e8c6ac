// The strip above the network: what the peers are, and the switch between the SRP network and the libp2p network.
import { store, live, onChange } from './store.js';
import { replaceRun } from './api.js';
import { algorithm } from './snapshot-scene.js';
import { tabStorage } from './storage.js';
import { counted, element } from './tables.js';
import { toast } from './toast.js';

const $ = id => document.getElementById(id);
const STREAMS_KEY = 'starling-libp2p-transport';
const TRANSPORTS = { tcp: 'TCP', ws: 'WebSocket', quic: 'QUIC' };
let starting = false;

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
    $(id).disabled = starting || store.ended || !live.run.replayable;
  }
  document.querySelectorAll('.algorithm').forEach(name => { name.textContent = algorithm(); });
}

async function switchTo(transport, name) {
  if (transport === live.run.transport) {
    return;
  }
  const { generation } = live;
  try {
    if (await replaceRun('/api/switch', { transport }) && generation === live.generation) {
      starting = true;
      offer();
      $('intro-text').replaceChildren(element('b', `Starting the ${name} network …`), ' The current peers stop, and new ones start and connect.');
    }
  } catch (problem) {
    toast(problem.message, false);
  }
}

$('use-srp').addEventListener('click', () => switchTo('udp', 'SRP'));
$('use-libp2p').addEventListener('click', () => switchTo(streams(), 'libp2p'));
$('start-lesson').addEventListener('click', () => $('learn').click());

$('more').open = tabStorage.getItem('starling-more') === 'true';
$('more').addEventListener('toggle', () => tabStorage.setItem('starling-more', $('more').open));

onChange(what => {
  if (what.has('all')) {
    starting = false;
    if (!isSrp()) {
      tabStorage.setItem(STREAMS_KEY, live.run.transport);
    }
  }
  if (what.has('all') || what.has('ended')) {
    offer();
  }
  if (!starting && (what.has('all') || what.has('nodes'))) {
    describe();
  }
});
