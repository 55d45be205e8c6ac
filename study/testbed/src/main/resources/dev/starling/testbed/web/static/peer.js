// The panel of the selected peer: state, tables, addresses and counters.
import { store, onChange, health, natLabel, nodeOf, seconds } from './store.js';
import { get, isSaved } from './api.js';
import { table, element } from './tables.js';
import { hasEnded } from './run.js';
import { select } from './network.js';
import { $, button, group } from './parts.js';

const box = $('peer');
let opened = false;
let asked = 0;
let last = 0;
let waiting = 0; // The requests in flight, so that a busy testbed is not polled repeatedly.
let stale = false; // Whether the peer may have changed since the last request.

async function show() {
  const number = store.a;
  stale = false;
  if (store.past || isSaved) {
    asked++;
    before(number);
    return;
  }
  if (store.dead.has(number)) {
    asked++;
    died(number);
    return;
  }
  const request = ++asked;
  last = performance.now();
  waiting++;
  try {
    const peer = await get('/api/peer/' + number);
    if (request === asked) {
      draw(peer);
    }
  } catch (problem) {
    stale ||= problem.status === 503;
    if (request === asked && opened) {
      box.hidden = false;
      box.replaceChildren(headed(number), element('p', problem.message, 'hint'));
    }
  } finally {
    waiting--;
  }
}

function shut() {
  asked++;
  opened = false;
  box.hidden = true;
}
document.addEventListener('keydown', event => {
  if (event.key === 'Escape' && opened && !document.querySelector('dialog[open]')) {
    shut();
  }
});

const headed = number => group('h2', '', 'Peer ' + number, button('×', shut, { ariaLabel: 'Close' }));

/** Shows the panel of a dead peer, whose messages remain in the space–time diagram. */
function died(number) {
  box.hidden = false;
  box.replaceChildren(headed(number), element('p', store.dead.has(number) ? `Stopped at ${seconds(store.dead.get(number))}. Its messages remain in the space–time diagram.` : 'This peer had not started yet.', 'hint'));
}

/** Shows what is known of a peer at an earlier time. */
function before(number) {
  const peer = store.peers.get(number);
  if (!peer) {
    died(number);
    return;
  }
  draw({ ...peer, natType: peer.nat, neighbours: [...store.links.values()].filter(link => link.includes(number)).map(([one, other]) => one === number ? other : one).sort((a, b) => a - b), counters: {} });
}

function draw(peer) {
  const open = box.querySelector('details')?.open ?? false;
  const title = headed(peer.number);
  const facts = [
    ['State', health(nodeOf(peer.number) ?? peer)], ['Address', peer.address], ['NAT type', natLabel(peer.natType)],
    ['Links', peer.neighbours.length], ['Messages received', peer.received], ...store.past || isSaved ? [] : [['Packets cached', peer.cached]],
  ];
  const neighbours = group('div', 'neighbours', ...peer.neighbours.slice(0, 200).map(each => button(each, () => select(each), { title: 'Show peer ' + each })));
  const counters = document.createElement('details');
  counters.open = open;
  const entries = Object.entries(peer.counters);
  counters.append(element('summary', `${entries.length} counters`),
    table('Counters', [['name', row => row[0]], ['value', row => row[1], true]], entries));
  const state = table('', [['', row => row[0]], ['', row => row[1]]], facts);
  state.tHead.remove();
  const focused = box.contains(document.activeElement) ? document.activeElement : null;
  box.replaceChildren(title, element('p', peer.id, 'id'), state,
    element('p', 'Neighbours', 'hint'), neighbours, ...store.past || isSaved ? [] : [counters]);
  box.hidden = false;
  if (focused) {
    const alike = [...box.querySelectorAll(focused.tagName)];
    (alike.find(each => each.textContent === focused.textContent) ?? alike[0])?.focus({ preventScroll: true });
  }
}

onChange(what => {
  stale ||= what.has('peers') || what.has('nodes');
  if (what.has('inspect')) {
    opened = true;
    show();
  } else if (what.has('all')) {
    opened = false;
    box.hidden = true;
  } else if (opened && stale && !waiting && (isSaved || !hasEnded()) && performance.now() - last > 1000) {
    show();
  }
});
