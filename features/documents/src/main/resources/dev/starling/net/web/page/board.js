// The drawing board. The shared array holds polylines as [colour, x, y, x, y, …], in ten-thousandths of the board's size.
// A stroke is sent in pieces while it is drawn, and each piece begins at the point where the previous one ends.
import { BoardHistory, isPiece } from './board-history.js'
import { COLOURS } from './cursors.js'
import { tabStorage } from './storage.js'

const $ = id => document.getElementById(id)
const INKS = ['#14212f', ...COLOURS.slice(0, 5)]
const TOOL_NAMES = ['Black pen', 'Teal pen', 'Pink pen', 'Violet pen', 'Green pen', 'Orange pen', 'Eraser']
const ERASER = INKS.length
const BOARD_UNITS = 10000
const PIECE_MS = 50
const LINE_PIXELS = 3, ERASER_RADIUS_PIXELS = 10
const EXPORT_PIXELS = 1800, EXPORT_LINE_PIXELS = 9

function paint(canvas, piece, lineWidth) {
  if (!isPiece(piece)) return
  const context = Object.assign(canvas.getContext('2d'), { strokeStyle: INKS[piece[0]] ?? INKS[0], lineWidth, lineCap: 'round', lineJoin: 'round' })
  context.beginPath()
  for (let i = 1; i + 1 < piece.length; i += 2) context.lineTo((piece[i] / BOARD_UNITS) * canvas.width, (piece[i + 1] / BOARD_UNITS) * canvas.height)
  context.stroke()
}

function distanceToSegment([x, y], [ax, ay], [bx, by]) {
  const dx = bx - ax, dy = by - ay
  const along = Math.max(0, Math.min(1, ((x - ax) * dx + (y - ay) * dy) / (dx * dx + dy * dy || 1)))
  return Math.hypot(x - ax - along * dx, y - ay - along * dy)
}

/** Tests whether a piece comes within `radius` of the segment from a to b, which includes crossing it. */
function touches(piece, a, b, radius) {
  const side = ([px, py], [qx, qy], [x, y]) => Math.sign((qx - px) * (y - py) - (qy - py) * (x - px))
  for (let i = 1; i + 3 < piece.length; i += 2) {
    const c = [piece[i], piece[i + 1]], d = [piece[i + 2], piece[i + 3]]
    if (side(a, b, c) * side(a, b, d) < 0 && side(c, d, a) * side(c, d, b) < 0) return true
    if (Math.min(distanceToSegment(a, c, d), distanceToSegment(b, c, d), distanceToSegment(c, a, b), distanceToSegment(d, a, b)) <= radius) return true
  }
  return false
}

/** Returns the indexes of all pieces of the strokes that have a piece for which `isHit` is true, in ascending order. */
function piecesOfStrokes(pieces, isHit) {
  const strokeByEnd = new Map(), hit = new Set()
  pieces.forEach((piece, index) => {
    if (!isPiece(piece)) return
    const start = String(piece.slice(0, 3)), stroke = strokeByEnd.get(start) ?? []
    strokeByEnd.delete(start)
    strokeByEnd.set(String([piece[0], ...piece.slice(-2)]), stroke)
    stroke.push(index)
    if (isHit(piece)) hit.add(stroke)
  })
  return [...hit].flat().sort((a, b) => a - b)
}

function exportImage(board, fileName) {
  const image = Object.assign(document.createElement('canvas'), { width: EXPORT_PIXELS, height: EXPORT_PIXELS })
  Object.assign(image.getContext('2d'), { fillStyle: '#fff' }).fillRect(0, 0, image.width, image.height)
  board.forEach(piece => paint(image, piece, EXPORT_LINE_PIXELS))
  Object.assign(document.createElement('a'), { href: image.toDataURL('image/png'), download: fileName }).click()
}

/** Returns 'undo' or 'redo' if a key event is the shortcut for it. */
function historyAction(event) {
  if (!(event.ctrlKey || event.metaKey) || event.altKey) return undefined
  // On a non-Latin keyboard, the key's physical position counts.
  const letter = /^\P{ASCII}$/u.test(event.key) ? event.code.replace('Key', '') : event.key.toUpperCase()
  return { Z: event.shiftKey ? 'redo' : 'undo', Y: 'redo' }[letter]
}

/** Shows the pens and the eraser, and returns a function that tells which of them is selected. */
function showTools(canvas) {
  let selected = 0
  const select = tool => {
    selected = tool
    tabStorage.set('starling-pen', tool)
    canvas.classList.toggle('erasing', tool === ERASER)
    buttons.forEach((button, index) => button.setAttribute('aria-checked', index === tool))
  }
  const buttons = TOOL_NAMES.map((name, index) => {
    const button = index === ERASER ? $('eraser') : $('pens').insertBefore(document.createElement('button'), $('eraser'))
    Object.assign(button, { type: 'button', title: name, onclick: () => select(index) })
    button.setAttribute('role', 'radio')
    button.setAttribute('aria-label', name)
    if (index !== ERASER) button.style.background = INKS[index]
    return button
  })
  const stored = Number(tabStorage.get('starling-pen'))
  select(stored in buttons ? stored : 0)
  return () => selected
}

/** Draws or erases with the pointer. */
function followPointer(canvas, board, history) {
  const selectedTool = showTools(canvas)
  let pointer = null, tool = 0, points = [], timer = 0
  const pointOf = event => {
    const box = canvas.getBoundingClientRect()
    return [(event.clientX - box.left) / box.width, (event.clientY - box.top) / box.height].map(fraction => Math.round(fraction * BOARD_UNITS))
  }
  const erase = () => {
    const radius = (ERASER_RADIUS_PIXELS / canvas.clientWidth) * BOARD_UNITS
    const isHit = piece => points.some((point, at) => at > 0 && touches(piece, points[at - 1], point, radius))
    history.remove(piecesOfStrokes(board.toArray(), isHit))
  }
  const flush = () => {
    clearTimeout(timer)
    timer = 0
    if (points.length > 1 && tool === ERASER) erase()
    else if (points.length > 1) history.add([tool, ...points.flat()])
    points = points.slice(-1)
  }
  canvas.addEventListener('pointerdown', event => {
    if (pointer !== null || event.button !== 0) return
    history.beginStep()
    canvas.setPointerCapture(event.pointerId)
    pointer = event.pointerId
    tool = selectedTool()
    points = [pointOf(event)]
  })
  canvas.addEventListener('pointermove', event => {
    if (event.pointerId !== pointer) return
    points.push(pointOf(event))
    timer ||= setTimeout(flush, PIECE_MS)
  })
  const lift = event => {
    if (event.pointerId !== pointer) return
    // A click without a movement draws a dot.
    if (points.length === 1) points.push([points[0][0], points[0][1] + 1])
    flush()
    pointer = null
  }
  for (const end of ['pointerup', 'pointercancel']) canvas.addEventListener(end, lift)
}

export function showBoard(room, doc) {
  const board = doc.getArray('board'), canvas = $('board')
  const density = () => Math.min(devicePixelRatio, 2)
  const draw = piece => paint(canvas, piece, LINE_PIXELS * density())
  const redraw = () => {
    canvas.width = canvas.clientWidth * density()
    canvas.height = canvas.clientHeight * density()
    board.forEach(draw)
  }
  new ResizeObserver(redraw).observe(canvas)
  board.observe(({ changes: { delta } }) => {
    // Only a piece that is appended lies on top of all others.
    const appended = delta.at(-1)?.insert ?? []
    if (delta.length <= 2 && (delta[0]?.retain ?? 0) + appended.length === board.length && !delta.some(step => step.delete)) appended.forEach(draw)
    else redraw()
  })

  const offerHistory = () => {
    for (const action of ['undo', 'redo']) $(action).disabled = !history.can(action)
  }
  // One step of the history is this visitor's stroke, drag of the eraser, or clearing of the board.
  const history = new BoardHistory(board, offerHistory)
  followPointer(canvas, board, history)
  for (const action of ['undo', 'redo']) $(action).addEventListener('click', () => history.run(action))
  offerHistory() // Firefox restores the buttons' state from before a reload.
  addEventListener('keydown', event => {
    const action = historyAction(event)
    if (!action || event.composedPath()[0].closest?.('input, textarea, [contenteditable], dialog[open]')) return
    event.preventDefault()
    history.run(action)
  })

  $('export').addEventListener('click', () => exportImage(board, `${room.name}.png`))
  $('clear').addEventListener('click', () => board.length > 0 && $('clearing').showModal())
  $('clear-cancel').addEventListener('click', () => $('clearing').close())
  $('clear-confirm').addEventListener('click', () => {
    $('clearing').close()
    history.beginStep()
    history.remove([...board.toArray().keys()])
  })
}
