// Tells the user why the room is not connected, and which edits are not sent.
import { OVERDUE_MS } from './outbox.js'

/** The next peer usually connects before a message about the lost one could be read. */
const FAILOVER_MS = 1000
const PROBE_MS = 3000, LINKS_MAX = 3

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

/** Returns the address of this page at another peer. */
export const addressAt = door => `${door}${location.pathname}${location.hash}`

const otherDoors = room => (room.connected || !['ended', 'silent'].includes(room.failure?.kind) ? [] : room.doors.filter(door => door !== location.origin))

/**
 * Links to the peers to which this page cannot switch by itself. A browser refuses a self-signed certificate until its user has opened
 * that peer's page, and a restarted peer does not know this page's origin. A page with unsent edits stays open, so that it can send them.
 */
function linksToOtherPeers(room, running) {
  const doors = otherDoors(room), reachable = doors.filter(door => running.has(door))
  const links = (reachable.length > 0 ? reachable : doors.filter(door => door.startsWith('https:'))).slice(0, LINKS_MAX)
    .flatMap(door => [' ', Object.assign(document.createElement('a'), { href: addressAt(door), textContent: new URL(door).host, target: room.unsent ? '_blank' : '' })])
  if (links.length === 0) return []
  const introduction = reachable.length > 0 ? 'Another peer is running, but does not accept this page.' : 'Another peer may still be running.'
  return [` ${introduction} Open the room${room.unsent ? ' in a new tab' : ''} at`, ...links]
}

/** Returns a set that holds the other peers that respond to HTTP while the room is not connected. */
function watchOtherPeers(room, onChange) {
  const running = new Set()
  setInterval(() => {
    if (room.connected) running.clear()
    for (const door of otherDoors(room)) {
      fetch(`${door}/-/server.json`, { signal: AbortSignal.timeout?.(PROBE_MS) })
        .then(({ ok }) => ok, () => false)
        .then(ok => (ok ? running.add(door) : running.delete(door)))
        .then(onChange)
    }
  }, PROBE_MS)
  return running
}

/** Keeps the state of the room in an element. */
export function showStatus(room, element) {
  let failover = 0, wasConnected = false, shown = ''
  const running = watchOtherPeers(room, () => show())
  const show = () => {
    const connection = room.connected || failover ? '' : room.failure ? connectionText(room.failure) : 'Connecting …'
    const text = `${connection} ${unsentText(room)}`.trim()
    // On a slow link the warning comes and goes, which must not move the board under the pen.
    element.classList.toggle('floating', room.connected)
    // A screen reader announces every assignment.
    const parts = [text, ...(connection ? linksToOtherPeers(room, running) : [])].filter(Boolean)
    if (shown !== (shown = parts.map(part => part.textContent ?? part).join('')) || !shown) element.replaceChildren(...parts)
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
