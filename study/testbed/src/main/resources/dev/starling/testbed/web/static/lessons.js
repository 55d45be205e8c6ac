// Lessons on the page of a testbed.
import { store, onChange } from './store.js';
import { sendWatched } from './controls.js';
import { toast } from './toast.js';
import { teach, begun, goesOn } from './lesson.js';
import { showNamed } from './kinds.js';
import { seen } from './spread.js';
import { showLatestCut } from './spacetime.js';

/** Sends a command and returns its result after the animation has finished. */
async function slowly(line) {
  const answer = await sendWatched(line);
  await seen();
  return answer;
}

function show(view) {
  document.getElementById('tab-' + view).click();
  if (view === 'spacetime') {
    showLatestCut();
  }
}

teach({ send: slowly, toast, show, showNamed });
onChange((what, messages, obeyed, event) => {
  if (what.has('all')) {
    begun(store.run.scenario, event.asked.map(([, command, ok]) => [command, Boolean(ok)]));
  }
  goesOn();
});
