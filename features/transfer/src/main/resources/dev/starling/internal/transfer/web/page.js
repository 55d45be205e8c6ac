// The download and upload page. File names and texts come from other people and are only ever inserted as text.
import { checksumOf } from './checksum.js';
import { forget, remember, remembered } from './pending.js';

const $ = id => document.getElementById(id);
const RETRY_MS = 1000;
/** The server holds a request for its end for at most 20 seconds. */
const POLL_TIMEOUT_MS = 30000;
let key = '';
let ended = false;
/** Whether the visitor has pressed Done. */
let finished = false;
// The stored key identifies the visitor after a reload. Some browsers deny storage by throwing.
const kept = (() => { try { return localStorage ?? {}; } catch { return {}; } })();

const wait = ms => new Promise(done => setTimeout(done, ms));

function size(bytes) {
  const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  for (; bytes >= 1024 && unit < units.length - 1; unit++) {
    bytes /= 1024;
  }
  return `${unit && bytes < 10 ? bytes.toFixed(1) : Math.round(bytes)} ${unit === 0 && bytes === 1 ? 'byte' : units[unit]}`;
}

function element(name, text) {
  const made = document.createElement(name);
  made.textContent = text;
  return made;
}

async function enter(code) {
  $('why').textContent = '';
  let answer, text;
  try {
    answer = await fetch('/enter?stays=1', { method: 'POST', headers: { 'X-Starling': kept.person || 'page' }, body: code });
    text = await answer.text();
  } catch {
    $('why').textContent = 'The sender does not respond. Is the program still running, and are you on the same network?';
    $('enter').hidden = false;
    $('code').value = code;
    return;
  }
  if (key) {
    return; // The form was submitted twice.
  }
  if (answer.ok) {
    // The address now equals the one in the QR code, so a reload needs no typing.
    history.replaceState(null, '', `#${encodeURIComponent(code)}`);
    show(text.split('\n').map(line => new URLSearchParams(line)));
    watchServer();
    resumeUploads();
  } else {
    $('why').textContent = text;
    $('enter').hidden = false;
    $('code').focus();
  }
}

function show([about, ...files]) {
  kept.person = key = about.get('key');
  $('enter').hidden = true;
  // Firefox restores the controls' state from before a reload.
  $('left').hidden = $('finish').hidden = $('done').disabled = $('choose').disabled = false;
  if (about.get('from')) {
    $('title').textContent = `${about.has('name') || about.get('text') ? 'Files from' : 'Send files to'} ${about.get('from')}`;
  }
  if (about.get('text')) {
    $('given').hidden = $('text').hidden = false;
    $('text').textContent = about.get('text');
  }
  if (about.has('name')) {
    const count = Number(about.get('files'));
    $('given').hidden = false;
    $('about').textContent = count === 1 ? '' : `${about.get('name')}: ${count} files, ${size(Number(about.get('bytes')))}`;
    $('all').hidden = about.get('folder') !== 'true';
    $('all').href = `/k/${key}/all.zip`;
    $('files').replaceChildren(...files.map((file, index) => {
      const link = element('a', file.get('path'));
      link.href = `/k/${key}/${index}`;
      link.download = '';
      const row = element('li', '');
      row.append(link, element('span', size(Number(file.get('bytes')))));
      return row;
    }));
    if (files.length < count) {
      $('files').append(element('li', `and ${count - files.length} more, in the zip file`));
    }
  }
}

// ---- the end of the command

async function watchServer() {
  const get = path => fetch(path, { signal: AbortSignal.timeout(POLL_TIMEOUT_MS) })
    .then(async response => ({ status: response.status, text: await response.text() })).catch(() => ({ status: 0 }));
  while (!finished) {
    const interval = wait(RETRY_MS);
    const { status, text } = await get(`/k/${key}/end`);
    const failed = status === 200 && new URLSearchParams(text).get('failed');
    if (failed) {
      $('why').textContent = `The download of ${failed} failed, because a file has changed or cannot be read on the sender's machine. Ask the sender to offer it again.`;
      $('why').scrollIntoView({ block: 'nearest' });
    }
    if (status === 410 || status === 403) {
      const cause = status === 410 ? 'has ended. To exchange more files, ask the sender to start it again' : 'was restarted. Reload this page';
      showEnd(`The transfer is over, because the sender's command ${cause}.`);
      return;
    }
    // The server answers this request at once, so it shows when the connection is back.
    for (let reachable = status === 200; !reachable && !finished;) {
      reachable = (await get('/mark.svg')).status === 200;
      $('state').textContent = reachable ? '' : 'The sender does not respond: its command has ended, or this device has lost the network. Trying again.';
      await wait(reachable ? 0 : RETRY_MS);
    }
    await interval;
  }
}

function showEnd(text) {
  ended = true;
  $('state').textContent = text;
  $('finish').hidden = $('well').hidden = $('all').hidden = $('choose').disabled = true;
  $('left').hidden = rows.size === 0;
  $('files').querySelectorAll('a').forEach(link => link.removeAttribute('href'));
}

$('done').addEventListener('click', async () => {
  const response = await fetch(`/k/${key}/done`, { method: 'POST' }).catch(() => null);
  if (response?.ok && !ended) {
    finished = true;
    showEnd('You have finished. Downloads that have begun continue, and you can close this page.');
  }
});
// The command waits for every open page. A page that returns from the back-forward cache asks for the end again, which counts.
addEventListener('pagehide', () => key && !ended && fetch(`/k/${key}/closed`, { method: 'POST', keepalive: true }).catch(() => {}));

// ---- uploads

const put = (url, body, moved) => new Promise((done, failed) => {
  const request = new XMLHttpRequest();
  request.upload.onprogress = event => moved(event.loaded);
  request.onload = () => done(request);
  request.onerror = request.onabort = failed;
  request.open('PUT', url);
  request.send(body);
});

/** The list item of each upload, and the uploads that are waiting or running, by their ids. */
const rows = new Map();
const unconfirmed = new Set();
const saved = new Set();

/** Different files may agree in name, size and time, so only an upload that has failed passes its id on. */
function newIdFor(file) {
  for (let number = 0; ; number++) {
    const id = JSON.stringify([file.name, file.size, file.lastModified, number]);
    if (!unconfirmed.has(id) && !saved.has(id)) {
      return id;
    }
  }
}

function showUpload(id, name, state, { bar, failed = false } = {}) {
  if (!rows.has(id)) {
    rows.set(id, $('sent').appendChild(element('li', '')));
  }
  rows.get(id).replaceChildren(name, element('span', state), ...(bar ? [bar] : []));
  rows.get(id).classList.toggle('failed', failed);
}

/** Sends what the server lacks of a file, and returns the last response. Rejects if the connection fails. */
async function sendRest(file, checksum, onProgress) {
  const url = `/k/${key}/leave?name=${encodeURIComponent(file.name)}&bytes=${file.size}&modified=${file.lastModified}&checksum=${checksum}`;
  const known = await fetch(url);
  const text = await known.text();
  if (!known.ok) {
    return { status: known.status, responseText: text };
  }
  // The request is sent even if no bytes are missing, because only its response confirms the final name.
  const from = Number(text);
  return put(`${url}&from=${from}`, file.slice(from), loaded => onProgress(from + loaded));
}

/** Uploads a file, and returns the name under which the server has saved it. It retries until the transfer is over. */
async function upload(id, file) {
  const bar = Object.assign(element('progress', ''), { max: Math.max(1, file.size), value: 0 });
  bar.setAttribute('aria-label', file.name);
  const show = state => showUpload(id, file.name, state, { bar });
  const unreadable = () => {
    throw new Error('this browser cannot read the file, which may have been moved or changed; choose it again');
  };
  const checksum = await checksumOf(file, bytes => show(`not sent yet: reading, ${Math.floor(100 * bytes / file.size)} % …`)).catch(unreadable);
  for (; !ended; await wait(RETRY_MS)) {
    // A request with an unreadable body fails like one without a network.
    await file.slice(-1).arrayBuffer().catch(unreadable);
    const answer = await sendRest(file, checksum, bytes => {
      bar.value = bytes;
      show(`sending ${size(file.size)} …`);
    }).catch(() => null);
    if (!answer) {
      show('not sent yet: the connection was lost; retrying …');
    } else if (answer.status < 300) {
      return answer.responseText;
    } else if (answer.status !== 409) {
      throw new Error(answer.responseText);
    }
  }
  throw new Error('the transfer is over');
}

/** Uploads run one at a time, because parallel ones would only be slower. */
let queue = Promise.resolve();

function enqueue(id, file) {
  unconfirmed.add(id);
  $('done').disabled = true;
  showUpload(id, file.name, 'not sent yet');
  queue = queue.then(async () => {
    try {
      showUpload(id, file.name, `saved as ${await upload(id, file)}`);
      saved.add(id);
    } catch (error) {
      showUpload(id, file.name, `upload failed: ${error.message}`, { failed: true });
    }
    unconfirmed.delete(id);
    $('done').disabled = unconfirmed.size > 0;
    forget(id);
  });
}

function uploadAll(files) {
  for (const file of files) {
    const id = newIdFor(file);
    remember(id, file, key);
    enqueue(id, file);
  }
}

async function resumeUploads() {
  for (const record of (await remembered()).filter(({ id }) => !rows.has(id))) {
    // Another key belongs to another run of the command, for which the user has not chosen this file.
    if (record.file && record.key === key) {
      enqueue(record.id, record.file);
    } else {
      showUpload(record.id, record.name, 'upload interrupted: choose the file again to resume it', { failed: true });
      forget(record.id);
    }
  }
}

addEventListener('beforeunload', event => {
  if (unconfirmed.size > 0) {
    event.preventDefault();
  }
});
$('enter').addEventListener('submit', event => { event.preventDefault(); enter(codeIn($('code').value)); });
$('choose').addEventListener('change', () => { uploadAll($('choose').files); $('choose').value = ''; });
addEventListener('dragover', event => { event.preventDefault(); $('well').classList.add('over'); });
addEventListener('dragleave', () => $('well').classList.remove('over'));
addEventListener('drop', event => {
  event.preventDefault();
  $('well').classList.remove('over');
  if (!key || ended) {
    return;
  }
  const items = [...event.dataTransfer.items].filter(item => item.kind === 'file');
  const files = items.filter(item => !item.webkitGetAsEntry?.()?.isDirectory);
  $('why').textContent = files.length < items.length ? 'A folder cannot be uploaded. Open it and choose its files.' : '';
  uploadAll(files.map(item => item.getAsFile()));
});

/** The code is in the fragment, which browsers do not transmit. */
const codeInFragment = fragment => new URLSearchParams(`code=${fragment}`).get('code');

/** A visitor may paste the whole link, or the lines that the command has printed. */
function codeIn(text) {
  const fragment = /\bhttps?:\/\/[^\s#]+#(\S+?)[.,;:!?)>'"]*(?:\s|$)/i.exec(text)?.[1];
  return fragment ? codeInFragment(fragment) : /code: (.+)/.exec(text)?.[1] ?? text;
}

const code = codeInFragment(location.hash.slice(1));
if (code) {
  $('enter').hidden = true;
  enter(code);
}
// A changed fragment does not reload the page.
addEventListener('hashchange', () => location.reload());
