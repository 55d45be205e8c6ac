// The small parts that the shell and all panels use: toasts, buttons, chips, legends, hover cards and canvases.
import { theme, applyTheme } from './colours.js';
import { browserStorage } from './storage.js';
import { element } from './tables.js';

export const $ = id => document.getElementById(id);
export const calm = matchMedia('(prefers-reduced-motion: reduce)');
/** Whether the page shows only the picture, with large labels. */
export const inHall = () => document.body.classList.contains('hall');
export const wait = ms => new Promise(resolve => setTimeout(resolve, ms));

/** Waits for a condition, but no longer than a time. */
export async function until(condition, mostMs = Infinity) {
  for (const since = performance.now(); !condition() && performance.now() - since < mostMs;) {
    await wait(30);
  }
}

applyTheme(theme());

export function switchTheme() {
  browserStorage.setItem('starling-theme', theme() === 'dark' ? 'light' : 'dark');
  applyTheme(theme());
}

let toastTimer;

/** Shows a brief message in a place where it covers no controls. */
export function toast(text, ok = true, ms = ok ? 3500 : 7000) {
  const box = Object.assign($('toast'), { textContent: text, className: ok ? 'toast' : 'toast no', hidden: false });
  box.togglePopover(false);
  box.showPopover(); // A popover also appears above dialogs.
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => { box.hidden = true; }, ms);
}

/** Returns a listener that runs an action and shows its failure in a toast. */
export const reporting = action => async () => {
  try {
    await action();
  } catch (problem) {
    toast(problem.message, false);
  }
};

export const onClick = actions => Object.entries(actions).forEach(([id, action]) => $(id).addEventListener('click', reporting(action)));

export const button = (text, onclick, properties) => Object.assign(element('button', text), { type: 'button', onclick }, properties);

/** Returns an element with these children. */
export function group(name, className, ...children) {
  const made = element(name, '', className);
  made.append(...children);
  return made;
}

export function svgElement(name, attributes, parent, text = '') {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  made.textContent = text;
  return parent?.appendChild(made) ?? made;
}

const filledWith = new WeakMap();

/** Replaces the children of a box only if their data has changed, so that the focus stays and screen readers do not repeat them. */
export function fill(box, data, make = () => [data]) {
  const key = JSON.stringify(data);
  if (filledWith.get(box) !== key) {
    filledWith.set(box, key);
    box.replaceChildren(...make());
  }
}

/** Describes the run in the header. A chip is [the text before its value, its value, the text after it]. */
export const showChips = chips => fill($('run'), chips, () => chips.map(([before, value, after = '']) => group('span', 'chip', before, element('b', value), after)));

/** Shows a legend, whose entries are {name, style, shape}. */
export const showLegend = entries => fill($('legend'), entries, () => entries.map(({ name, style, shape = 'round' }) => {
  const key = element('i', '', 'key ' + shape);
  key.style.background = key.style.borderColor = style;
  return group('span', '', key, name);
}));

/** Shows a card beside the pointer and inside its picture, or hides the card if there is no text. */
export function showHover(box, { offsetX, offsetY }, text) {
  box.hidden = !text;
  if (text) {
    box.textContent = text;
    box.style.left = box.style.top = 0; // A card at the edge would wrap, and so be measured wrongly.
    box.style.left = Math.max(0, Math.min(offsetX + 14, box.parentElement.clientWidth - box.offsetWidth - 4)) + 'px';
    box.style.top = Math.max(0, Math.min(offsetY + 14, box.parentElement.clientHeight - box.offsetHeight - 4)) + 'px';
  }
}

/** Clears a canvas and gives it the resolution of the screen. Returns its context, and its size in CSS pixels. */
export function cleared(canvas) {
  const ratio = Math.min(devicePixelRatio || 1, 2);
  const { clientWidth: width, clientHeight: height } = canvas;
  if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(height * ratio)) {
    Object.assign(canvas, { width: Math.round(width * ratio), height: Math.round(height * ratio) });
  }
  const context = canvas.getContext('2d');
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.clearRect(0, 0, width, height);
  return { context, width, height };
}

/** Begins a path through points, each of which is [x, y]. */
export function trace(context, points) {
  context.beginPath();
  points.forEach(([x, y], index) => context[index ? 'lineTo' : 'moveTo'](x, y));
}
