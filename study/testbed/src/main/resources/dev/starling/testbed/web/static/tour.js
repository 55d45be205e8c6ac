// A six-step tour for new users.
import { $, onClick } from './parts.js';

const STEPS = [
  ['network', 'A live network', 'Each circle is a peer with its own keys, and each line is a link. Moving dots are messages. Point at a peer for a summary, or click it for details.'],
  ['controls', 'Run a command', 'Choose peers A and B, then ping, publish or take a snapshot. Every button runs a command that you can also type in the testbed’s terminal.'],
  ['log', 'Read the results', 'Every command and its result appears here, whether it came from this page, the terminal or a recording.'],
  ['time', 'Control time', 'In a simulation you can pause, step, slow down a hundredfold or run at full speed. These controls are disabled on real sockets.'],
  ['tabs', 'Change the view', 'Space–time shows every message between the peers. Traces follows one request across them, Snapshots checks the recorded global states, and Charts has the statistics.'],
  ['network', 'Inject faults and share the run', 'Under More controls, cut a link or partition the network, and watch what still arrives. Then heal it. Share creates a link or a file that replays the run. Press ? for the keyboard shortcuts.'],
];
let step = 0;
let marked = null;

function show() {
  marked?.classList.remove('toured');
  const [target, title, text] = STEPS[step];
  marked = document.querySelector(`[data-tour=${target}]`);
  marked.classList.add('toured');
  marked.scrollIntoView({ block: 'nearest' });
  $('tour-title').textContent = title;
  $('tour-text').textContent = text;
  $('tour-count').textContent = `${step + 1} of ${STEPS.length}`;
  $('tour-back').disabled = step === 0;
  $('tour-next').textContent = step === STEPS.length - 1 ? 'Done' : 'Next';
  const box = $('tour-step');
  box.hidden = $('tour-shade').hidden = false;
  const place = marked.getBoundingClientRect();
  const { width, height } = box.getBoundingClientRect();
  const beside = place.left > width + 40 ? place.left - width - 20 : Math.min(place.left + 24, innerWidth - width - 12);
  const under = place.height > innerHeight / 2 || place.left > width + 40 ? Math.max(place.top, 12) + 40 : place.bottom + 16;
  box.style.left = Math.max(8, beside) + 'px';
  box.style.top = Math.max(8, Math.min(under, innerHeight - height - 12)) + 'px';
  $('tour-next').focus();
}

export function startTour() {
  step = 0;
  $('tab-network').click();
  show();
}

function endTour() {
  marked?.classList.remove('toured');
  $('tour-step').hidden = $('tour-shade').hidden = true;
}

document.addEventListener('keydown', event => {
  if (event.key === 'Escape') {
    endTour();
  } else if (event.key === 'Tab' && !$('tour-step').hidden) {
    // Trap the focus until the tour ends.
    event.preventDefault();
    const buttons = [...$('tour-step').querySelectorAll('button:enabled')];
    const index = buttons.indexOf(document.activeElement) + (event.shiftKey ? -1 : 1);
    buttons.at(index % buttons.length).focus();
  }
});
onClick({ tour: startTour, 'tour-next': () => ++step === STEPS.length ? endTour() : show(), 'tour-back': () => { step--; show(); }, 'tour-end': endTour, 'tour-shade': endTour });
