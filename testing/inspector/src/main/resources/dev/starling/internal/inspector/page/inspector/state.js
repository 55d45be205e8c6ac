// What the user has selected. Every change redraws the page once, in the next frame.
import { colour } from './colours.js';
import { run } from './run.js';

/** Red and yellow are reserved for losses and faults. */
const PALETTE = ['accent', 'violet', 'blue', 'hop-3', 'hop-7', 'hop-2'];
/** The least time around a selected event. */
const CLOSE_UP_NS = 3e9;

export const $ = id => document.getElementById(id);

/** `from` and `to` are the range of the space–time diagram, and `follow` keeps a live page at the present. */
export const state = { view: 'spacetime', time: 0, from: 0, to: 1e9, follow: false, trace: null, background: false, hiddenKinds: new Set() };

const listeners = [];
const palette = new Map();
let scheduled = false;

export const onChange = listener => listeners.push(listener);

export function update(change = {}) {
  Object.assign(state, change);
  if (!scheduled) {
    scheduled = true;
    requestAnimationFrame(() => {
      scheduled = false;
      listeners.forEach(listener => listener());
    });
  }
}

/** Selects a time, and moves the diagram if necessary. */
export function goTo(time, closeUp = false) {
  const width = Math.min(state.to - state.from, closeUp ? CLOSE_UP_NS : Infinity);
  update({ time, follow: false, ...closeUp || time < state.from || time > state.to ? { from: time - width / 2, to: time + width / 2 } : {} });
}

export function showRange(from, to) {
  const margin = Math.max(2e7, .06 * (to - from));
  // Labels extend to the right of their events.
  update({ from: from - margin, to: to + 2.5 * margin, follow: false });
}

/** Returns whether the kind of a message or a span is shown. */
export const isShown = ({ kind }) => (state.background || !run.kinds[kind].background) && !state.hiddenKinds.has(run.kinds[kind].name);

export function styleOf({ name, background }) {
  if (!background && !palette.has(name)) {
    palette.set(name, PALETTE[palette.size % PALETTE.length]);
  }
  return colour(palette.get(name) ?? 'faint');
}

/** Returns the lanes to draw. A peer that is not observed has one only if something about it is shown. */
export function shownLanes() {
  const used = new Set([...run.notes.map(note => note.lane), ...run.faults.flatMap(fault => fault.lanes)]);
  run.messages.forEach(message => isShown(message) && used.add(message.from).add(message.to));
  return [...run.lanes.keys()].filter(lane => run.lanes[lane].observed || used.has(lane));
}
