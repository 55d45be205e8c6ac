// Talks to the testbed: everything by fetch, so that the token travels in a header and in nothing else.

const KEY = 'starling-token';

const fragment = new URLSearchParams(location.hash.slice(1));
if (fragment.get('token')) {
  localStorage.setItem(KEY, fragment.get('token'));
}
/** A run to replay, if the address carried one. */
export const sharedRun = fragment.get('replay');
/** What somebody looked at who passed the address on. */
export const looked = { view: fragment.get('view'), peer: fragment.get('peer'), trace: fragment.get('trace'), time: fragment.get('time') };
if (location.hash) {
  history.replaceState(null, '', location.pathname); // Neither the token nor the run stays in the address bar.
}

// An address that is pasted into this tab differs only behind the #, and for that a browser loads nothing.
addEventListener('hashchange', event => {
  if (new URL(event.newURL).hash.includes('=')) {
    history.replaceState(null, '', event.newURL);
    location.reload();
  }
});

/** Puts what one looks at into the address, so that it opens the same again. */
export function look(part) {
  Object.assign(looked, part);
  const words = Object.entries(looked).filter(([, value]) => value !== null && value !== '').map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  history.replaceState(null, '', location.pathname + (words.length ? '#' + words.join('&') : ''));
}

/** A run that was saved as one file: what a testbed would have answered. */
const saved = globalThis.starlingRun;
export const isSaved = saved !== undefined;

const headers = () => ({ 'X-Starling-Token': localStorage.getItem(KEY) ?? '' });

/** What the testbed answered with a status other than 200, in its own words. */
export class Refused extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** As fetch, but that it says in plain words when nobody answers. */
export const ask = (path, options) => fetch(path, options).catch(() => {
  throw new Error('Starling does not answer: it may have ended.');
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
  return answer(await ask(path, { headers: headers() }));
}

function fromFile(path) {
  const [route, query] = path.split('?');
  const from = Number(new URLSearchParams(query).get('from'));
  const found = route === '/api/history' ? saved.history.find(part => from < part.next) : saved.answers[route];
  if (!found) {
    throw new Refused(404, 'This was not saved with the run.');
  }
  const search = new URLSearchParams(query).get('search');
  return search ? { traces: found.traces.filter(([id, name]) => id.startsWith(search) || name.includes(search)) } : found;
}

export async function post(path, body) {
  if (isSaved) {
    throw new Refused(405, 'This run was saved: it can be watched, and not be changed.');
  }
  return answer(await ask(path, {
    method: 'POST',
    headers: { ...headers(), 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  }));
}

let loadsAnew = false;

/** Makes room for another page. Once: to ask again would give up a load that is under way, and a slow one would never end. */
export function loadAnew() {
  if (!loadsAnew) {
    loadsAnew = true;
    location.reload();
  }
}

/** Reads events until the end of time, or until onEvent says true: nothing more will come. onState hears 'on', 'over', 'off', 'ended' where nobody answers any more, and 'refused'. */
export async function follow(onEvent, onState) {
  if (isSaved) {
    onEvent(saved.overview);
    onState('saved');
    return;
  }
  let failures = 0;
  for (let pause = 300; ; pause = Math.min(pause * 2, 5000)) {
    try {
      const response = await fetch('/api/events', { headers: headers() });
      if (response.status === 401) {
        onState('refused');
        return;
      }
      if (response.ok) {
        onState('on');
        pause = 300;
        failures = 0;
        if (await readEvents(response.body.getReader(), onEvent)) {
          onState('over');
          return;
        }
      }
    } catch (problem) {
      if (!(problem instanceof TypeError) && problem.name !== 'AbortError') {
        throw problem;
      }
    }
    onState(++failures > 3 ? 'ended' : 'off');
    await new Promise(done => setTimeout(done, pause));
  }
}

/** Whether nothing more will come. */
async function readEvents(reader, onEvent) {
  const decoder = new TextDecoder();
  let parts = [];
  for (;;) {
    const { done, value } = await reader.read();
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
