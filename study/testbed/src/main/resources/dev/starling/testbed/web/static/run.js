// The current run as /api/run describes it, and the requests that change or replace it.
import { get, post, isSaved } from './api.js';
import { toast, wait } from './parts.js';
import { tabStorage } from './storage.js';
import { returnToNow } from './timeline.js';

const ASK_AGAIN_MS = 100; // The polling interval per pending command.
const CHANGED_KEY = 'starling-changed';
const listeners = [];
let [asked, answered, pending] = [0, 0, 0];

/** The latest response of /api/run, or null before the first. */
export let run = null;

export const onRun = listener => listeners.push(listener);

/** Returns whether the run accepts no commands. */
export const hasEnded = () => isSaved || document.body.classList.contains('ended');

/** Returns whether a command only controls time, and so leaves the network as it is. */
export const isTimeCommand = command => /^(pause|resume|step|speed)\b/.test(command);

export async function refresh() {
  const mine = ++asked;
  const answer = await get('/api/run');
  if (mine > answered) {
    answered = mine;
    run = answer;
    listeners.forEach(listener => listener());
  }
}

/** Runs a command and returns its result. A refusal is also shown as a toast, unless `quietly` is set. */
export async function send(command, quietly = false) {
  returnToNow(); // Commands apply to the present.
  const answer = await execute(command).catch(problem => ({ ok: false, text: problem.message }));
  if (!answer.ok && !quietly) {
    toast(answer.text, false);
  }
  return answer;
}

/** Starts a command and polls for its result. A browser has only six connections per server, which pending commands must not occupy. */
async function execute(command) {
  let answer = await post('/api/begin', { command });
  while (answer.underWay) {
    await wait(ASK_AGAIN_MS * ++pending);
    pending--;
    answer = await get('/api/answer?number=' + answer.underWay);
  }
  await refresh();
  return answer;
}

const runId = () => `${run?.number} ${run?.command}`;

/** Records that the user has changed the current run by a command that no lesson prescribes. */
export const markChanged = () => tabStorage.setItem(CHANGED_KEY, runId());

/** Starts another run in place of the current one. Returns false if the user prefers to keep a run that they have changed. */
export async function replaceRun(path, body = {}) {
  const changed = tabStorage.getItem(CHANGED_KEY) === runId();
  if (changed && !confirm('End the current run? Its peers, its history and your changes are discarded. To keep a copy, cancel and save it under Present.')) {
    return false;
  }
  await post(path, body);
  tabStorage.setItem(CHANGED_KEY, '');
  await refresh();
  return true;
}
