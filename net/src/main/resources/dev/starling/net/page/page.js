// The download and upload page. File names and texts come from other people and are only ever inserted as text.
const $ = id => document.getElementById(id);
const TRIES = 60;
let key = '';
// The stored key identifies the visitor after a reload. Some browsers deny storage by throwing.
const kept = (() => { try { return localStorage; } catch { return {}; } })();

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
  let answer;
  try {
    answer = await fetch('/enter', { method: 'POST', headers: { 'X-Starling': kept.person || 'page' }, body: code });
  } catch {
    $('why').textContent = 'The sender does not respond. Is the program still running, and are you on the same network?';
    return;
  }
  const text = await answer.text();
  if (answer.ok) {
    show(text.split('\n').map(line => new URLSearchParams(line)));
  } else {
    $('why').textContent = text;
    $('enter').hidden = false;
    $('code').focus();
  }
}

function show([about, ...files]) {
  kept.person = key = about.get('key');
  $('enter').hidden = true;
  $('left').hidden = false;
  if (about.get('from')) {
    $('title').textContent = `Files with ${about.get('from')}`;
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

// ---- uploads

const put = (url, body, moved) => new Promise((done, failed) => {
  const request = new XMLHttpRequest();
  request.upload.onprogress = event => moved(event.loaded);
  request.onload = () => done(request);
  request.onerror = request.onabort = failed;
  request.open('PUT', url);
  request.send(body);
});

async function leave(file) {
  const bar = element('progress', '');
  bar.max = Math.max(1, file.size);
  bar.value = 0;
  bar.setAttribute('aria-label', file.name);
  const state = element('span', size(file.size));
  const row = element('li', file.name);
  row.append(state, bar);
  $('sent').append(row);
  const url = `/k/${key}/leave?name=${encodeURIComponent(file.name)}&bytes=${file.size}&modified=${file.lastModified}`;
  let why = 'the connection was lost';
  for (let tries = 0; tries < TRIES; tries++) {
    try {
      const known = await fetch(url);
      const text = await known.text();
      if (!known.ok) {
        why = text;
        break;
      }
      // The request is sent even if no bytes are missing, because only its response confirms the final name.
      const from = Number(text);
      const answer = await put(`${url}&from=${from}`, file.slice(from), loaded => { bar.value = from + loaded; tries = 0; });
      if (answer.status < 300) {
        bar.remove();
        state.textContent = `saved as ${answer.responseText}`;
        return;
      }
      if (answer.status !== 409) {
        why = answer.responseText;
        break;
      }
    } catch {
      state.textContent = 'the connection was lost; retrying …';
    }
    await wait(1000);
  }
  bar.remove();
  state.textContent = `not left: ${why}`;
}

/** Uploads run one at a time, because parallel ones would only be slower. */
let before = Promise.resolve();
const leaveAll = files => [...files].forEach(file => { before = before.then(() => leave(file)); });

$('enter').addEventListener('submit', event => { event.preventDefault(); enter($('code').value); });
$('choose').addEventListener('change', () => { leaveAll($('choose').files); $('choose').value = ''; });
addEventListener('dragover', event => { event.preventDefault(); $('well').classList.add('over'); });
addEventListener('dragleave', () => $('well').classList.remove('over'));
addEventListener('drop', event => {
  event.preventDefault();
  $('well').classList.remove('over');
  if (!key) {
    return;
  }
  const items = [...event.dataTransfer.items].filter(item => item.kind === 'file');
  const files = items.filter(item => !item.webkitGetAsEntry?.()?.isDirectory);
  $('why').textContent = files.length < items.length ? 'Folders cannot be uploaded; open it and choose its files.' : '';
  leaveAll(files.map(item => item.getAsFile()));
});

// The code is in the fragment, which browsers do not transmit.
const code = new URLSearchParams(`code=${location.hash.slice(1)}`).get('code');
if (code) {
  $('enter').hidden = true;
  enter(code);
}
// A changed fragment does not reload the page.
addEventListener('hashchange', () => location.reload());
