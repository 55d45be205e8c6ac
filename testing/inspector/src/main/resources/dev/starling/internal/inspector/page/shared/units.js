// Formats times, and chooses the ticks of time axes.

export const seconds = ns => (ns / 1e9).toFixed(3) + ' s';
export const millis = value => value == null ? '–' : value >= 100 ? value.toFixed(0) + ' ms' : value.toFixed(2) + ' ms';

/** Returns about this many multiples of 1, 2 or 5 times a power of ten within a range. */
export function ticks(from, to, count) {
  if (!(to > from && count > 0)) {
    return [];
  }
  const power = 10 ** Math.floor(Math.log10((to - from) / count));
  const ratio = (to - from) / count / power;
  const step = power * (ratio >= Math.sqrt(50) ? 10 : ratio >= Math.sqrt(10) ? 5 : ratio >= Math.SQRT2 ? 2 : 1);
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (unused, i) => Number(((first + i) * step).toPrecision(14)));
}
