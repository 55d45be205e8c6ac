// The lab's table as a heat map, in the colours of 'starling simulate nat-matrix --svg'.
const SIDE = 58
const LEFT = 90
const TOP = 70

const text = (x, y, anchor, words) => `<text x="${x}" y="${y}" text-anchor="${anchor}">${words}</text>`

function colour (cell) {
  if (cell === 'relay') return '#f5c26b'
  if (cell === 'none') return '#e07a6e'
  const fade = Math.floor(Math.min(110, 110 * Number(cell) / 3000))
  return `rgb(${96 + fade},${190 + Math.floor(fade / 3)},${110 + fade})`
}

/** @param rows the caller's kind, then for each called: milliseconds until direct, relay or none */
export function heatMap (kinds, rows) {
  const size = kinds.length * SIDE
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${Math.max(600, LEFT + size + 20)}" height="${TOP + size + 20}" font-family="sans-serif" font-size="12">`,
    '<rect width="100%" height="100%" fill="white"/>',
    '<text x="10" y="22" font-size="15">Who reaches whom (kernel): caller on the left, milliseconds until direct</text>',
    ...kinds.map((kind, i) => text(LEFT + (i + 0.5) * SIDE, TOP - 8, 'middle', kind)),
    ...rows.flatMap(([caller, ...cells], y) => [
      text(LEFT - 8, TOP + (y + 0.5) * SIDE + 4, 'end', caller),
      ...cells.map((cell, x) =>
        `<rect x="${LEFT + x * SIDE}" y="${TOP + y * SIDE}" width="${SIDE - 2}" height="${SIDE - 2}" fill="${colour(cell)}"/>` +
        text(LEFT + (x + 0.5) * SIDE - 1, TOP + (y + 0.5) * SIDE + 4, 'middle', cell))]),
    '</svg>\n'
  ].join('\n')
}
