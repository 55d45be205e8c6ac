// Lessons on the page of a testbed.
import { store, onChange } from './store.js';
import { send, toast } from './controls.js';
import { teach, begun, goesOn } from './lesson.js';
import { beforehand, seen } from './spread.js';

/** What comes of it is told when it was to be seen. */
async function slowly(line) {
  await beforehand(line);
  const answer = await send(line);
  await seen();
  return answer;
}

teach({ send: slowly, toast, show: view => document.getElementById('tab-' + view).click() });
onChange(what => {
  if (what.has('all')) {
    begun(store.run.scenario);
  }
  goesOn();
});
