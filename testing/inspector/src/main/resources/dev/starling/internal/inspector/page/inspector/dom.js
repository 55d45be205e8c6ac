// Helpers for the views' canvases and lists.
import { element } from './tables.js';

const keys = new WeakMap();

/** Clears a canvas and fits it to its box. */
export function prepare(canvas) {
  const { width, height } = canvas.getBoundingClientRect();
  const ratio = Math.min(devicePixelRatio || 1, 2);
  canvas.width = Math.max(1, Math.round(width * ratio));
  canvas.height = Math.max(1, Math.round(height * ratio));
  const context = canvas.getContext('2d');
  context.scale(ratio, ratio);
  return { context, width, height };
}

export const shorten = (text, max) => text.length > max ? text.slice(0, max - 1) + '…' : text;

export function button(action, ...children) {
  const made = element('button');
  made.type = 'button';
  made.append(...children);
  made.addEventListener('click', action);
  return made;
}

/** Replaces a box's children only if the key has changed, so that the focus and selected text survive redraws. */
export function fill(box, key, children) {
  const text = JSON.stringify(key);
  if (keys.get(box) !== text) {
    keys.set(box, text);
    box.replaceChildren(...children());
  }
}

/** Returns at most `max` entries around an index. The range moves in steps, so that it seldom changes. */
export function around(entries, index, max) {
  const first = Math.max(0, Math.min(entries.length - max, (Math.round(index / (max / 4)) - 2) * max / 4));
  return entries.slice(first, first + max);
}

/** Scrolls a list, but not the page, to one of its items. */
export function reveal(list, item) {
  if (item && (item.offsetTop < list.scrollTop || item.offsetTop + item.offsetHeight > list.scrollTop + list.clientHeight)) {
    list.scrollTop = item.offsetTop - .7 * Math.max(0, list.clientHeight - item.offsetHeight);
  }
}
