// The page of a room: a drawing board, a text and a chat in one document, with shared cursors on top.
import { showBoard } from './board.js'
import { callersIn, showCallPanel } from './call-panel.js'
import { showChat } from './chat.js'
import { colourOf, enter, nameOf, rename, showCursors, suggestName } from './cursors.js'
import { decoded, linkIn, passwordsIn, passwordsInFragment } from './invitation.js'
import { originsOf } from './origins.js'
import { OVERDUE_MS } from './outbox.js'
import { showStatus } from './status.js'
import { protectsPassword } from './way.js'
import { home, showWhereabouts, wayHome } from './whereabouts.js'

const $ = id => document.getElementById(id)
const showError = error => { $('error').textContent = `An error occurred in this page: ${error.message ?? error}. Reload it if it does not work.` }
addEventListener('error', ({ error }) => error && showError(error))
addEventListener('unhandledrejection', ({ reason }) => reason && showError(reason))
// Opening another invitation in this tab may change only the fragment.
addEventListener('hashchange', () => location.reload())
// The exported page has no server of its own. The fragment of its URL names the room and the route to a peer.
const exported = 'exported' in document.documentElement.dataset
const link = exported ? (await import('./link.js')).parseLink(location.hash) : null
if (exported && !link) {
  $('status').textContent = "This page needs a complete invitation link. 'starling cursors --static-url' prints one."
  await new Promise(() => {})
}
// The same port serves https, without which the network could read the password.
const continueWithTls = () => location.replace(location.href.replace(/^http:/, 'https:'))
const needsTls = !exported && !protectsPassword(location.origin)
if (needsTls && location.hash) {
  continueWithTls()
  await new Promise(() => {})
}
if (home && location.pathname === '/') history.replaceState(null, '', `/${encodeURIComponent(home.name)}${location.search}${location.hash}`)
const name = link?.name ?? (decoded(location.pathname.slice(1)) || 'lobby')
// A visitor who comes from the room's http address for a call brings a name.
const caller = new URLSearchParams(location.search).get('caller')
if (caller) history.replaceState(null, '', location.href.replace(location.search, ''))
suggestName(caller)
/** The readings of the invitation that have not been tried yet. */
let passwords = link ? [''] : passwordsInFragment(location.hash)
const room = enter(location.origin, name, passwords.shift(), link)
showCursors(room, { heard: false, sayButton: $('say-here') })
const offerTouch = isTouched => document.body.classList.toggle('touched', isTouched)
offerTouch(matchMedia('(hover: none) and (pointer: coarse)').matches)
addEventListener('pointerdown', ({ pointerType }) => pointerType === 'touch' && offerTouch(true))
window.starlingRoom = room
document.title = `${name} · Starling`
$('room').textContent = name

// ---- presence

const people = () => {
  $('people').replaceChildren(...[...room.people].slice(0, 60).map(([client, state]) => {
    const item = document.createElement('li')
    item.textContent = nameOf(state) + (client === room.id ? ' (you)' : '')
    item.id = `person-${client}`
    item.title = nameOf(state)
    item.style.setProperty('--colour', colourOf(state))
    return item
  }))
  $('name').disabled = room.member !== null
  if (document.activeElement !== $('name')) $('name').value = nameOf(room.people.get(room.id))
}
for (const event of ['people', 'member']) room.addEventListener(event, people)
people()
$('name').addEventListener('change', () => rename(room, $('name').value.trim()))

// ---- the connection

const FORBIDDEN = 4403
showStatus(room, $('status'))
room.addEventListener('unsent', () => {
  const overdue = room.unsentLabels(OVERDUE_MS)
  for (const badge of document.querySelectorAll('[data-unsent]')) badge.hidden = !overdue.has(badge.dataset.unsent)
})
const tryNextPassword = () => {
  const password = passwords.shift()
  history.replaceState(null, '', `#${encodeURIComponent(password)}`)
  room.again(password)
}
room.addEventListener('refused', ({ detail: { code } }) => {
  if (code !== FORBIDDEN) return
  if (needsTls) return continueWithTls()
  if (passwords.length > 0) return tryNextPassword()
  $('locked-elsewhere').replaceChildren(...wayHome(room))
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
  const invitation = linkIn($('password').value)
  // The secret of a link to another server is not sent to this one.
  if (invitation && (invitation.origin !== location.origin || invitation.pathname !== location.pathname)) return location.assign(invitation)
  passwords = passwordsIn($('password').value)
  tryNextPassword()
  $('locked').close()
})

// ---- inviting

const encodeQr = async url => (await import('./uqr.js')).renderSVG(url, { border: 4 })
const showInvitation = (url, svg) => {
  $('address').value = url
  $('code').hidden = !svg
  $('code').src = `data:image/svg+xml,${encodeURIComponent(svg)}`
  $('invite').showModal()
}
$('share').addEventListener('click', async () => {
  if (link) return showInvitation(location.href, await encodeQr(location.href))
  const textOf = request => request.then(answer => (answer.ok ? answer.text() : ''), () => '')
  const { announced, ordinary, selfSigned } = await originsOf(room)
  // Guests are spared the browser's warning until they need https for a call.
  const forCall = location.protocol === 'https:' || !$('calling').hidden || callersIn(room) > 0
  const origin = (forCall && selfSigned) || ordinary
  $('invite-warning').hidden = origin !== selfSigned
  const url = `${origin}/${encodeURIComponent(name)}${location.hash}`
  const peerHasCode = origin !== selfSigned && (!announced || announced === origin)
  const svg = await (peerHasCode ? textOf(room.fetchWithPassword(`invite.svg?room=${encodeURIComponent(encodeURIComponent(name))}`)) : encodeQr(url))
  const query = `room=${encodeURIComponent(name)}${room.password ? `#${encodeURIComponent(room.password)}` : ''}`
  $('embed').value = `<script type="module" src="${ordinary}/-/cursors.js?${query.replaceAll('&', '&amp;')}"></` + 'script>'
  $('embed-warning').hidden = ordinary.startsWith('https:') && ordinary !== selfSigned
  showInvitation(url, svg)
})
$('copy').addEventListener('click', () => {
  $('address').select()
  // Without TLS, browsers offer no other access to the clipboard.
  document.execCommand('copy')
})

showCallPanel(room, { open: Boolean(caller), exported })

// The editor is the largest file, and the rest of the page does not wait for it.
const editor = import('./text.js')
const doc = await room.document()
// The room stores unsent text only once its type is defined.
const text = doc.getText('text')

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

if (!exported) showWhereabouts(room, doc)
showBoard(room, doc)
showChat(room, doc)
const { showEditor } = await editor
showEditor(room, text, $('editor'))
