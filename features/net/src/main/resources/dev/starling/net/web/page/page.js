// The page of a room: a drawing board, a text and a chat in one document, with shared cursors on top.
import { showCallPanel } from './call-panel.js'
import { COLOURS, colourOf, enter, nameOf, rename, short, showCursors } from './cursors.js'
import { OVERDUE_MS } from './outbox.js'
import { showStatus } from './status.js'
import { tabStorage } from './storage.js'
import { bind, historyAction } from './text.js'
import { isUsable } from './way.js'
import { UndoManager } from './yjs.js'

const $ = id => document.getElementById(id)
const showError = error => { $('error').textContent = `An error occurred in this page: ${error.message ?? error}. Reload it if it does not work.` }
addEventListener('error', ({ error }) => error && showError(error))
addEventListener('unhandledrejection', ({ reason }) => reason && showError(reason))
// The exported page has no server of its own. The fragment of its URL names the room and the way to a peer.
const exported = 'exported' in document.documentElement.dataset
const link = exported ? (await import('./link.js')).parseLink(location.hash) : null
if (exported) addEventListener('hashchange', () => location.reload())
if (exported && !link) {
  $('status').textContent = "This page needs a whole invitation link. 'starling cursors --static-url' prints one."
  await new Promise(() => {})
}
const name = link?.name ?? (decodeURIComponent(location.pathname.slice(1)) || 'lobby')
const room = enter(location.origin, name, link ? '' : decodeURIComponent(location.hash.slice(1)), link)
showCursors(room, { heard: false })
window.starlingRoom = room
document.title = `${name} · Starling`
$('room').textContent = name

// ---- presence

const people = () => {
  $('people').replaceChildren(...[...room.people].slice(0, 60).map(([client, state]) => {
    const item = document.createElement('li')
    item.textContent = nameOf(state) + (client === room.id ? ' (you)' : '')
    item.title = nameOf(state)
    item.style.setProperty('--colour', colourOf(state))
    return item
  }))
  if (document.activeElement !== $('name')) $('name').value = nameOf(room.people.get(room.id))
}
room.addEventListener('people', people)
people()
$('name').addEventListener('change', () => rename(room, $('name').value.trim()))

// ---- the connection

const FORBIDDEN = 4403
showStatus(room, $('status'))
room.addEventListener('unsent', () => {
  const overdue = room.unsentLabels(OVERDUE_MS)
  for (const badge of document.querySelectorAll('[data-unsent]')) badge.hidden = !overdue.has(badge.dataset.unsent)
})
room.addEventListener('refused', ({ detail: { code } }) => {
  if (code !== FORBIDDEN) return
  $('why').textContent = room.password ? 'That is not the password of this room' : 'This room has a password'
  $('locked').showModal()
  $('password').select()
})
$('locked').addEventListener('cancel', event => event.preventDefault())
addEventListener('beforeunload', event => {
  if (room.unsent) event.preventDefault()
})
$('open').addEventListener('submit', event => {
  event.preventDefault()
  location.hash = encodeURIComponent($('password').value)
  room.again($('password').value)
  $('locked').close()
})

// ---- inviting

$('share').addEventListener('click', async () => {
  if (link) {
    $('address').value = location.href
    return $('invite').showModal()
  }
  const textOf = request => request.then(answer => (answer.ok ? answer.text() : ''), () => '')
  const { address } = JSON.parse((await textOf(fetch(`${room.server}/-/invite.json`))) || '{}')
  // Behind a proxy, a peer may know only its internal address, which its QR code then contains.
  const origin = isUsable(address, location.origin) ? address : room.server
  $('address').value = `${origin}/${encodeURIComponent(name)}${location.hash}`
  const hasCode = (!address || address === origin) && !room.needsQuery
  const picture = hasCode ? await textOf(room.fetchWithPassword(`invite.svg?room=${encodeURIComponent(encodeURIComponent(name))}`)) : ''
  $('code').hidden = !picture
  $('code').src = `data:image/svg+xml,${encodeURIComponent(picture)}`
  const query = `room=${encodeURIComponent(name)}${room.password ? `${room.needsQuery ? '&password=' : '#'}${encodeURIComponent(room.password)}` : ''}`
  $('embed').value = `<script type="module" src="${origin}/-/cursors.js?${query.replaceAll('&', '&amp;')}"></` + 'script>'
  $('invite').showModal()
})
$('copy').addEventListener('click', () => {
  $('address').select()
  // Without TLS, browsers offer no other access to the clipboard.
  document.execCommand('copy')
})

showCallPanel(room)

const doc = await room.document()

bind($('text'), doc.getText('text'))

const showRejected = () => {
  const [first] = room.rejectedTexts()
  $('rejected').hidden = !first
  $('rejected-text').value = first?.text ?? ''
  $('rejected-discard').onclick = () => {
    first.discard()
    showRejected()
  }
}
room.addEventListener('synced', showRejected)
showRejected()

// ---- the board: line segments as [colour, x, y, x, y, …], in ten-thousandths of its size

const board = doc.getArray('board'), canvas = $('board'), pen = canvas.getContext('2d')
const INKS = ['#14212f', ...COLOURS.slice(0, 5)]
const WHOLE = 10000
let ink = Number(tabStorage.get('starling-pen'))
// One step of the history is a whole stroke, or a clearing of the board.
const history = new UndoManager(board, { trackedOrigins: new Set([canvas]), captureTimeout: Infinity })
const paint = piece => {
  if (!Array.isArray(piece) || piece.length < 5 || !piece.every(Number.isFinite)) return
  const scale = Math.min(devicePixelRatio, 2)
  pen.strokeStyle = INKS[piece[0]] ?? INKS[0]
  pen.lineWidth = 3 * scale
  pen.lineCap = pen.lineJoin = 'round'
  pen.beginPath()
  for (let i = 1; i + 1 < piece.length; i += 2) pen.lineTo((piece[i] / WHOLE) * canvas.width, (piece[i + 1] / WHOLE) * canvas.height)
  pen.stroke()
}
const redraw = () => {
  const scale = Math.min(devicePixelRatio, 2)
  canvas.width = canvas.clientWidth * scale
  canvas.height = canvas.clientHeight * scale
  board.forEach(paint)
}
new ResizeObserver(redraw).observe(canvas)
board.observe(change => {
  const steps = change.changes.delta
  if (steps.some(step => step.delete)) redraw()
  else steps.forEach(step => step.insert?.forEach(paint))
})
const PIECE_MS = 50
let piece = null, leaving = 0
const spot = event => {
  const box = canvas.getBoundingClientRect()
  return [((event.clientX - box.left) / box.width) * WHOLE, ((event.clientY - box.top) / box.height) * WHOLE].map(Math.round)
}
const leave = () => {
  clearTimeout(leaving)
  leaving = 0
  if (piece.length > 3) doc.transact(() => board.push([piece]), canvas)
  piece = [ink, ...piece.slice(-2)]
}
canvas.addEventListener('pointerdown', event => {
  history.stopCapturing()
  canvas.setPointerCapture(event.pointerId)
  piece = [ink, ...spot(event)]
})
canvas.addEventListener('pointermove', event => {
  if (!piece) return
  piece.push(...spot(event))
  leaving ||= setTimeout(leave, PIECE_MS)
})
const lift = () => {
  if (!piece) return
  if (piece.length === 3) piece.push(piece[1], piece[2] + 1)
  leave()
  piece = null
}
canvas.addEventListener('pointerup', lift)
canvas.addEventListener('pointercancel', lift)
$('clear').addEventListener('click', () => board.length > 0 && $('clearing').showModal())
$('clear-cancel').addEventListener('click', () => $('clearing').close())
$('clear-confirm').addEventListener('click', () => {
  $('clearing').close()
  history.stopCapturing()
  doc.transact(() => board.delete(0, board.length), canvas)
})
$('undo').addEventListener('click', () => history.undo())
for (const change of ['stack-item-added', 'stack-item-popped']) history.on(change, () => { $('undo').disabled = !history.canUndo() })
addEventListener('keydown', event => {
  const action = historyAction(event)
  if (!action || event.composedPath()[0].closest?.('input, textarea, dialog[open]')) return
  event.preventDefault()
  history[action]()
})
$('pens').append(...INKS.map((colour, index) => {
  const button = document.createElement('button')
  button.type = 'button'
  button.style.setProperty('--colour', colour)
  button.setAttribute('role', 'radio')
  button.setAttribute('aria-label', `Pen ${index + 1}`)
  button.setAttribute('aria-checked', index === ink)
  button.addEventListener('click', () => {
    ink = index
    tabStorage.set('starling-pen', ink)
    for (const [at, other] of [...$('pens').children].entries()) other.setAttribute('aria-checked', at === ink)
  })
  return button
}))

// ---- the chat, which 'starling chat' shares

const LINES_SHOWN = 200, LINE_CHARS_MAX = 20000
const chat = doc.getArray('chat'), lines = $('lines')
const markUnsent = () => {
  const unsent = room.unsentLabels()
  for (const item of lines.children) {
    const waits = unsent.has(item.dataset.id), label = waits ? 'not sent yet' : item.dataset.time
    item.classList.toggle('unsent', waits)
    if (item.firstChild.textContent !== label) item.firstChild.textContent = label
  }
}
room.addEventListener('unsent', markUnsent)
const saidNow = () => {
  const low = lines.scrollHeight - lines.scrollTop - lines.clientHeight < 40
  const all = chat.toArray().filter(line => typeof line?.text === 'string').slice(-LINES_SHOWN)
  lines.replaceChildren(...all.map(line => {
    const item = document.createElement('li'), who = document.createElement('b'), when = document.createElement('time')
    who.textContent = short(line.from, 64) || 'anonymous'
    const at = new Date(typeof line.at === 'number' ? line.at : NaN)
    item.dataset.id = short(line.id, 64)
    item.dataset.time = Number.isNaN(at.getTime()) ? '' : at.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' })
    item.append(when, who, line.text.slice(0, LINE_CHARS_MAX))
    if (line.text.length > LINE_CHARS_MAX) item.append(` … and ${line.text.length - LINE_CHARS_MAX} characters more`)
    return item
  }))
  markUnsent()
  if (low) lines.scrollTop = lines.scrollHeight
}
chat.observe(saidNow)
saidNow()
const draftKey = `starling-draft-${name}`
$('line').value ||= tabStorage.get(draftKey) ?? ''
$('line').addEventListener('input', () => tabStorage.set(draftKey, $('line').value))
$('line').addEventListener('input', ({ target }) => target.setCustomValidity(
  target.value.length > LINE_CHARS_MAX ? `A line has ${LINE_CHARS_MAX} characters at most, not ${target.value.length}; use the shared text for longer ones.` : ''))
$('say').addEventListener('submit', event => {
  event.preventDefault()
  const line = $('line').value.trim()
  if (line) room.say(line)
  $('line').value = ''
  tabStorage.remove(draftKey)
})
