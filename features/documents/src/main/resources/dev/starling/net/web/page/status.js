// Tells the user why the room is not connected, and which edits are not sent.
import { OVERDUE_MS } from './outbox.js'

/** The next peer usually connects before a message about the lost one could be read. */
const FAILOVER_MS = 1000

function connectionText({ kind, detail }) {
  const cause = detail ? ` (${detail})` : ''
  switch (kind) {
    case 'forbidden': return detail || 'Access denied.'
    case 'refused': return `Sharing has stopped: ${detail}. Reload the page to continue.`
    case 'rejected': return `You cannot join, because ${detail}. Ask for a new link.`
    case 'local': return `This browser cannot connect: ${detail}.`
    case 'no-candidates': return 'No peer can be contacted, because this browser has no network address for WebRTC. Check the network, and any setting or extension that blocks WebRTC.'
    case 'busy': return `The peer has closed the connection${cause}. Trying again.`
    case 'ended': return `The command that served this room has ended${cause}. The page reconnects if it is started again.`
    default: return navigator.onLine ? `No peer responds${cause}. Trying again.` : `No peer responds${cause}, and this device is offline. Trying again.`
  }
}

/** Returns a warning if edits have waited for their acknowledgement for long, or else the empty string. */
export function unsentText(room) {
  if (room.unsentLabels(OVERDUE_MS).size === 0) return ''
  if (room.failure?.kind === 'refused') {
    return room.storesUnsent
      ? 'This browser keeps your unsent text and shows it after the reload, but not your unsent drawing.'
      : 'Copy what you wrote last before that, because this browser has not stored it.'
  }
  return room.storesUnsent
    ? 'Your latest changes are not sent yet. This browser stores them, and sends them when this page is open and connected.'
    : 'Your latest changes are not sent, and this browser cannot store them. They are lost if you close this page.'
}

/** A browser cannot switch to a peer with a self-signed certificate until its user has opened that peer's page. */
function linkToOtherPeer(room) {
  const other = room.doors.find(door => door.startsWith('https:') && door !== location.origin)
  if (!other || room.connected || room.unsent || !['ended', 'silent'].includes(room.failure?.kind)) return null
  return Object.assign(document.createElement('a'), { href: `${other}${location.pathname}${location.hash}`, textContent: 'Open the room at another peer.' })
}

/** Keeps the state of the room in an element. */
export function showStatus(room, element) {
  let failover = 0, wasConnected = false
  const show = () => {
    const connection = room.connected || failover ? '' : room.failure ? connectionText(room.failure) : 'Connecting …'
    const text = `${connection} ${unsentText(room)}`.trim()
    // On a slow link the warning comes and goes, which must not move the board under the pen.
    element.classList.toggle('floating', room.connected)
    // A screen reader announces every assignment.
    const link = connection ? linkToOtherPeer(room) : null, parts = link ? [`${text} `, link] : [text]
    if (element.textContent !== parts.map(part => part.textContent ?? part).join('')) element.replaceChildren(...parts)
  }
  room.addEventListener('status', () => {
    if (wasConnected && !room.connected) {
      clearTimeout(failover)
      failover = setTimeout(() => {
        failover = 0
        show()
      }, FAILOVER_MS)
    }
    wasConnected = room.connected
    show()
  })
  for (const name of ['refused', 'unsent']) room.addEventListener(name, show)
  show()
}
