// The page of a room: a drawing board, a text and a chat in one document, with shared cursors on top.
import { COLOURS, colourOf, enter, nameOf, rename, short, showCursors } from './cursors.js'
import { bind } from './text.js'
import { isUsable } from './way.js'

const $ = id => document.getElementById(id)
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

const FORBIDDEN = 4403
const REJECTED = 'did not accept the invitation'
let waiting = 0, cause = ''
link?.addEventListener('failed', ({ detail }) => { cause = ` (${detail})` })
room.addEventListener('status', () => {
  // A connection by WebRTC takes a few seconds.
  if (link && !room.connected && !cause) return
  clearTimeout(waiting)
  // The message is delayed, because the next peer usually connects before it could be read.
  if (room.connected) $('status').textContent = cause = ''
  else if (cause.includes(REJECTED)) $('status').textContent = `You cannot join, because the peer ${REJECTED}. Ask for a new link; what you write here is not sent.`
  else waiting = setTimeout(() => { $('status').textContent = `No peer responds${cause}. Trying again; what you write meanwhile is sent later, if this page stays open.` }, link ? 0 : 1000)
})
room.addEventListener('refused', ({ detail: { code, reason } }) => {
  clearTimeout(waiting)
  if (code === FORBIDDEN) {
    $('status').textContent = reason || 'Access denied.'
    $('why').textContent = room.password ? 'That is not the password of this room' : 'This room has a password'
    $('locked').showModal()
    $('password').select()
  } else {
    $('status').textContent = `Sharing has stopped: ${reason}. Copy what you wrote last, and reload the page.`
  }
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

// ---- the call

const CANNOT_CALL = 'You cannot join the call'
const MEDIA_ERRORS = {
  NotAllowedError: "this page may not use the microphone. Allow it in the browser's settings for this site, and try again",
  NotFoundError: 'this device has no microphone'
}
let call = null
const callers = () => [...room.people.values()].filter(state => state?.call).length
const showCall = () => {
  $('call').textContent = call ? 'Leave call' : callers() ? `Join call (${callers()})` : 'Call'
  $('calling').hidden = !call
}
room.addEventListener('people', showCall)
// Browsers permit the microphone only on https pages and on localhost.
$('call').hidden = !navigator.mediaDevices
$('call').addEventListener('click', async () => {
  $('call').disabled = true
  try {
    const { Call, PARTICIPANTS_MAX } = await import('./call.js')
    if (!call && !room.connected) throw new Error('the room is not connected')
    if (!call && callers() >= PARTICIPANTS_MAX) throw new Error(`it is limited to ${PARTICIPANTS_MAX} people`)
    call?.leave()
    call = window.starlingCall = call ? null : await Call.join(room, $('tiles'))
    $('audio').checked = true
    Object.assign($('video'), { checked: call?.hasCamera, disabled: !call?.hasCamera })
    $('camera').textContent = call?.hasCamera ? 'Camera' : 'Camera (missing or not permitted)'
    if ($('status').textContent.startsWith(CANNOT_CALL)) $('status').textContent = ''
  } catch (error) {
    $('status').textContent = `${CANNOT_CALL}: ${MEDIA_ERRORS[error.name] ?? error.message}.`
  }
  $('call').disabled = false
  showCall()
})
for (const kind of ['audio', 'video']) $(kind).addEventListener('change', () => call.send(kind, $(kind).checked))

const doc = await room.document()

bind($('text'), doc.getText('text'))

// ---- the board: line segments as [colour, x, y, x, y, …], in ten-thousandths of its size

const board = doc.getArray('board'), canvas = $('board'), pen = canvas.getContext('2d')
const INKS = ['#14212f', ...COLOURS.slice(0, 5)]
const WHOLE = 10000
let ink = 0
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
  if (piece.length > 3) board.push([piece])
  piece = [ink, ...piece.slice(-2)]
}
canvas.addEventListener('pointerdown', event => {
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
$('clear').addEventListener('click', () => board.delete(0, board.length))
$('pens').append(...INKS.map((colour, index) => {
  const button = document.createElement('button')
  button.type = 'button'
  button.style.setProperty('--colour', colour)
  button.setAttribute('role', 'radio')
  button.setAttribute('aria-label', `Pen ${index + 1}`)
  button.setAttribute('aria-checked', index === ink)
  button.addEventListener('click', () => {
    ink = index
    for (const [at, other] of [...$('pens').children].entries()) other.setAttribute('aria-checked', at === ink)
  })
  return button
}))

// ---- the chat, which 'starling chat' shares

const LINES_SHOWN = 200, LINE_CHARS_MAX = 20000
const chat = doc.getArray('chat'), lines = $('lines')
const saidNow = () => {
  const low = lines.scrollHeight - lines.scrollTop - lines.clientHeight < 40
  const all = chat.toArray().filter(line => typeof line?.text === 'string').slice(-LINES_SHOWN)
  lines.replaceChildren(...all.map(line => {
    const item = document.createElement('li'), who = document.createElement('b'), when = document.createElement('time')
    who.textContent = short(line.from, 64) || 'anonymous'
    const at = new Date(typeof line.at === 'number' ? line.at : NaN)
    when.textContent = Number.isNaN(at.getTime()) ? '' : at.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' })
    item.append(when, who, line.text.slice(0, LINE_CHARS_MAX))
    if (line.text.length > LINE_CHARS_MAX) item.append(` … and ${line.text.length - LINE_CHARS_MAX} characters more`)
    return item
  }))
  if (low) lines.scrollTop = lines.scrollHeight
}
chat.observe(saidNow)
saidNow()
$('line').addEventListener('input', ({ target }) => target.setCustomValidity(
  target.value.length > LINE_CHARS_MAX ? `A line has ${LINE_CHARS_MAX} characters at most, not ${target.value.length}; use the shared text for longer ones.` : ''))
$('say').addEventListener('submit', event => {
  event.preventDefault()
  const line = $('line').value.trim()
  if (line) room.say(line)
  $('line').value = ''
})
