// The client of the testbed's API. It uses only fetch, so that the token is sent only in a header.
import { browserStorage } from './storage.js';
import { element } from './tables.js';

const KEY = 'starling-token';

const fragment = new URLSearchParams(location.hash.slice(1));
if (fragment.get('token')) {
  browserStorage.setItem(KEY, fragment.get('token'));
}
/** The run to replay, if the URL contained one. */
export const sharedRun = fragment.get('replay');
/** The view state from a shared URL. */
export const looked = { view: fragment.get('view'), peer: fragment.get('peer'), trace: fragment.get('trace'), time: fragment.get('time') };
if (location.hash) {
  history.replaceState(history.state, '', location.pathname); // Remove the token and the run from the address bar.
}

// A pasted URL that differs only in its fragment does not reload the page, so reload explicitly. The entries of a lesson have a state.
addEventListener('hashchange', event => {
  if (!history.state && new URL(event.newURL).hash.includes('=')) {
    history.replaceState(null, '', event.newURL);
    location.reload();
  }
});

/** Stores the view state in the URL, so that the URL restores it. */
export function look(part) {
  Object.assign(looked, part);
  const words = Object.entries(looked).filter(([, value]) => value !== null && value !== '').map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  history.replaceState(history.state, '', location.pathname + (words.length ? '#' + words.join('&') : ''));
}

/** The recorded API responses, if this page is a run saved as one file. */
const saved = globalThis.starlingRun;
export const isSaved = saved !== undefined;

/** Exchanges the ticket with which the testbed has started this browser for the token. The event stream reports a failure. */
async function redeem(ticket) {
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ ticket }) };
  browserStorage.setItem(KEY, (await answer(await fetch('/ticket', request))).token);
}
const redeemed = fragment.has('ticket') ? redeem(fragment.get('ticket')).catch(() => {}) : null;

async function headers() {
  await redeemed;
  return { 'X-Starling-Token': browserStorage.getItem(KEY) ?? '' };
}

/** Explains a refused token. A page that has no data shows nothing else. */
function explainRefusal(hasData) {
  const notice = element('section', '', 'token-notice');
  notice.setAttribute('role', 'alert');
  notice.append(element('h2', browserStorage.getItem(KEY) ? 'The access token belongs to another run' : 'The access token is missing'),
    element('p', `Open the whole address that Starling printed in the terminal. It begins with ${location.origin}/#token= and changes with each start.`));
  document.querySelector('header').after(notice);
  document.body.classList.toggle('without-data', !hasData);
}

/** An error response of the testbed, with its message. */
class Refused extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Calls fetch, with a readable error if the server does not respond. */
const ask = (path, options) => fetch(path, options).catch(() => {
  throw new Error('Starling does not respond. It may have ended.');
});

async function answer(response) {
  const body = await response.json().catch(() => ({}));
  if (!response.ok) {
    throw new Refused(response.status, body.error ?? `status ${response.status}`);
  }
  return body;
}

export async function get(path) {
  if (isSaved) {
    return fromFile(path);
  }
  return answer(await ask(path, { headers: await headers() }));
}

function fromFile(path) {
  const [route, query] = path.split('?');
  const from = Number(new URLSearchParams(query).get('from'));
  const found = route === '/api/history' ? saved.history.find(part => from < part.next) : saved.answers[route];
  if (!found) {
    throw new Refused(404, 'This data was not saved with the run.');
  }
  const search = new URLSearchParams(query).get('search');
  return search ? { traces: found.traces.filter(row => row[0].startsWith(search) || row[6].includes(search)) } : found;
}

export async function post(path, body) {
  if (isSaved) {
    throw new Refused(405, 'A saved run is read-only.');
  }
  return answer(await ask(path, {
    method: 'POST',
    headers: { ...await headers(), 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  }));
}

/** Returns the text of one of the page's own files. */
export async function file(path) {
  const response = isSaved ? new Response(saved.files[path]) : await ask(path);
  if (!response.ok) {
    throw new Error(`${path} is no longer available`);
  }
  return response.text();
}

/** Returns the URL of one of the page's own scripts or style sheets. */
export const fileUrl = path => isSaved ? URL.createObjectURL(new Blob([saved.files[path]], { type: path.endsWith('.css') ? 'text/css' : 'text/javascript' })) : path;

/**
 * Reads events until onEvent returns true. onState receives 'on', 'over', 'off', 'refused', 'silent' while an open stream
 * delivers nothing, 'ended' once the server refuses connections, or 'failed' if this page cannot process an event.
 */
export async function follow(onEvent, onState) {
  if (isSaved) {
    onEvent(saved.event);
    onState('saved');
    return;
  }
  let failures = 0;
  let hasData = false;
  for (let pause = 300; ; pause = Math.min(pause * 2, 5000)) {
    const response = await fetch('/api/events', { headers: await headers() }).catch(() => null);
    if (response?.status === 401) {
      explainRefusal(hasData);
      onState('refused');
      return;
    }
    if (response?.ok) {
      onState('on');
      hasData = true;
      pause = 300;
      const reader = response.body.getReader();
      try {
        if (await readEvents(reader, onEvent, onState)) {
          onState('over');
          return;
        }
      } catch (problem) {
        reader.cancel();
        onState('failed');
        throw problem;
      }
    }
    // A server that responds with an error is still running.
    failures = response ? 1 : failures + 1;
    onState(failures > 3 ? 'ended' : 'off');
    await new Promise(done => setTimeout(done, pause));
  }
}

const SILENT_MS = 12_000; // The server sends at least a comment every five seconds.

/** Reads the next part of a stream, and reports a server that has stalled, for example because it is suspended. */
async function readPart(reader, onState) {
  let isSilent = false;
  const timer = setTimeout(() => {
    isSilent = true;
    onState('silent');
  }, SILENT_MS);
  const part = await reader.read().catch(() => ({ done: true }));
  clearTimeout(timer);
  if (isSilent && !part.done) {
    onState('on');
  }
  return part;
}

/** Reads one response stream and returns whether the final event has arrived. */
async function readEvents(reader, onEvent, onState) {
  const decoder = new TextDecoder();
  let parts = [];
  for (;;) {
    const { done, value } = await readPart(reader, onState);
    if (done) {
      return false;
    }
    const text = decoder.decode(value, { stream: true });
    if (!text.includes('\n')) {
      parts.push(text);
      continue;
    }
    const lines = (parts.join('') + text).split('\n');
    parts = [lines.pop()];
    for (const line of lines) {
      if (line.startsWith('data:') && onEvent(JSON.parse(line.slice(5))) === true) {
        return true;
      }
    }
  }
}
