// Presentation features: full screen with large labels, and the export of pictures and whole runs.
import { store, changed, seconds } from './store.js';
import { colour } from './colours.js';
import { toast } from './toast.js';
import { SvgContext, download, fineCanvas, painted, standalone } from './picture.js';
import { fullScreenSwitch } from './full-screen.js';
import { asPage } from './saved.js';
import * as network from './network.js';
import * as spacetime from './spacetime.js';
import * as charts from './charts.js';

const $ = id => document.getElementById(id);
const VIEWS = { network, spacetime };
const view = () => document.querySelector('[role=tab][aria-selected=true]').getAttribute('aria-controls');
const nameOf = what => `starling-${what}-${seconds(store.timeNs).replace(' ', '')}`;

export const fullScreen = fullScreenSwitch(() => {
  changed('theme');
  setTimeout(() => network.fit(), 400);
});

function saveSvg() {
  const now = view();
  const ground = colour('ground');
  if (VIEWS[now]) {
    const { width, height, paint } = VIEWS[now].picture();
    const context = new SvgContext(width, height, ground);
    paint(context, 1);
    download(nameOf(now) + '.svg', context.toString(), 'image/svg+xml');
  } else if (now === 'charts') {
    charts.pictures(true, ground).forEach(([name, text]) => download(nameOf(name) + '.svg', text, 'image/svg+xml'));
  } else {
    const drawn = [...$(now).querySelectorAll('.detail svg')];
    drawn.forEach((svg, index) => download(`${nameOf(now)}-${index + 1}.svg`, standalone(svg, ground), 'image/svg+xml'));
    if (!drawn.length) {
      toast('This view has no picture, only tables.', false);
    }
  }
}

function savePng() {
  const now = view();
  const save = (canvas, name) => canvas.toBlob(blob => download(nameOf(name) + '.png', blob), 'image/png');
  if (VIEWS[now]) {
    const { width, height, paint } = VIEWS[now].picture();
    const [canvas, context] = fineCanvas(width, height, colour('ground'));
    paint(context, 2);
    save(canvas, now);
  } else if (now === 'charts') {
    charts.pictures(false, colour('ground')).forEach(([name, canvas]) => save(canvas, name));
  } else {
    const drawn = [...$(now).querySelectorAll('.detail svg')];
    drawn.forEach((svg, index) => save(painted(svg, colour('ground')), `${now}-${index + 1}`));
    if (!drawn.length) {
      toast('This view has no picture, only tables.', false);
    }
  }
}

async function savePage() {
  $('save-page').disabled = true;
  try {
    download(nameOf('run') + '.html', await asPage(), 'text/html');
  } catch (problem) {
    toast(problem.message, false);
  } finally {
    $('save-page').disabled = false;
  }
}

$('hall').addEventListener('click', () => $('dialog-hall').showModal());
$('full').addEventListener('click', () => { $('dialog-hall').close(); fullScreen(); });
$('save-svg').addEventListener('click', saveSvg);
$('save-png').addEventListener('click', savePng);
$('save-page').addEventListener('click', savePage);
