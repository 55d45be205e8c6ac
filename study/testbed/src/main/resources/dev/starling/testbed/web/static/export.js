// Exports a panel's pictures, and a whole run as one self-contained file that plays offline.
import { file, get } from './api.js';
import { colour } from './colours.js';
import { $ } from './parts.js';
import { SvgContext, fineCanvas, painted, standalone } from './picture.js';

export function download(name, content, type) {
  const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(new Blob([content], { type })), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

const nameOf = what => `starling-${what}${$('time').checkVisibility() ? '-' + $('time').textContent.replace(' ', '') : ''}`;

/** Returns a picture as SVG text or as a canvas. It is an element {svg}, a drawing {width, height, paint(context)}, or its own {render(asText, ground)}. */
function rendered({ svg, width, height, paint, render }, asText, ground) {
  if (!paint) {
    return render?.(asText, ground) ?? (asText ? standalone : painted)(svg, ground);
  }
  const [canvas, context] = asText ? [null, new SvgContext(width, height, ground)] : fineCanvas(width, height, ground);
  context.setTransform(2, 0, 0, 2, 0, 0);
  paint(context);
  return canvas ?? context.toString();
}

/** Saves each picture as a file with its name. */
export function savePictures(pictures, asText) {
  if (!pictures.length) {
    throw new Error('This view has no picture, only tables.');
  }
  for (const picture of pictures) {
    const made = rendered(picture, asText, colour('ground'));
    asText ? download(nameOf(picture.name) + '.svg', made, 'image/svg+xml') : made.toBlob(blob => download(nameOf(picture.name) + '.png', blob, blob.type));
  }
}

/** Fetches the page's modules and their transitive imports, by name. */
async function modules(...first) {
  const found = new Map(first.map(name => [name, null]));
  for (const name of found.keys()) {
    const text = await file('/' + name);
    found.set(name, text.replace(/(from |import )'\.\/([a-z-]+\.js)'/g, (all, word, other) => {
      if (!found.has(other)) {
        found.set(other, null);
      }
      return `${word}'starling/${other}'`;
    }));
  }
  return found;
}

async function packed(text) {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('gzip'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  let letters = '';
  for (let i = 0; i < bytes.length; i += 8192) {
    letters += String.fromCharCode(...bytes.subarray(i, i + 8192));
  }
  return btoa(letters);
}

/** The loader of the saved file. It is not a module, because Firefox accepts no import map after a module has loaded. */
const BEGIN = `
const packed = Uint8Array.from(atob(document.getElementById('saved-run').textContent), c => c.charCodeAt(0));
globalThis.starlingRun = await new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'))).json();
const imports = Object.fromEntries(starlingRun.modules.map(([name, text]) => ['starling/' + name, URL.createObjectURL(new Blob([text], { type: 'text/javascript' }))]));
document.head.append(Object.assign(document.createElement('script'), { type: 'importmap', textContent: JSON.stringify({ imports }) }));
await import('starling/shell.js');`;

/** Returns the paths and texts of the files to which some markup refers. */
const referredTo = markup => Promise.all([...markup.matchAll(/(?:src|href)="(\/[^"]+\.(?:js|css|svg))"/g)].map(async ([, path]) => [path, await file(path)]));

/** Bundles the shell, a panel, and the panel's {event, answers, files, captions}, which replace the testbed. */
async function asPage(panel) {
  const run = await get('/api/run'); // Read this first, so that no caption or verdict is newer than the pictures.
  const { captions = run.captions, ...data } = await panel.save();
  const [html, markup] = await Promise.all([file('/index.html'), file(`/${run.panel}.html`)]);
  const shell = Object.fromEntries(await referredTo(html));
  const saved = await packed(JSON.stringify({
    ...data, answers: { ...data.answers, '/api/run': { ...run, captions } }, modules: [...await modules('shell.js', run.panel + '.js')],
    files: { ...data.files, ...Object.fromEntries(await referredTo(markup)), [`/${run.panel}.html`]: markup },
  }));
  return html
    .replace(/<script src=.*<\/script>\n/g, '')
    .replaceAll('/mark.svg', () => 'data:image/svg+xml,' + encodeURIComponent(shell['/mark.svg']))
    .replace(/<link rel="stylesheet" href="([^"]+)">/g, (link, path) => `<style>\n${shell[path]}</style>`)
    .replace('</body>', () => `<script type="text/plain" id="saved-run">${saved}</script>\n<script>(async () => {${BEGIN}})();</script>\n</body>`);
}

export async function savePage(panel) {
  $('save-page').disabled = true;
  download(nameOf('run') + '.html', await asPage(panel).finally(() => { $('save-page').disabled = false; }), 'text/html');
}
