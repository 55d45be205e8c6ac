// Tells a visitor who may be apart from the others: in another room, or at a peer that has lost the room's other peers.
import { hash } from './outbox.js'
import { addressAt } from './status.js'
import { browserStorage, tabStorage } from './storage.js'

const $ = id => document.getElementById(id)
const PEERS_REMEMBERED_MS = 24 * 3600 * 1000, PEERS_MAX = 32, LINKS_MAX = 3
/** The time in which a peer that has just started finds the others. */
const SETTLE_MS = 3000
const linkTo = (href, textContent) => Object.assign(document.createElement('a'), { href, textContent })

/** The room for which this server was started, as `{ name, isOpen }`, or null if it names none. */
export const home = (({ home: name, open }) => (name ? { name: decodeURIComponent(name), isOpen: open === 'true' } : null))(document.documentElement.dataset)

/** Returns a sentence and a link if the address names another room than the server's own, or else nothing. */
export function wayHome(room) {
  if (!home || (room.name === home.name && !(home.isOpen && room.password))) return []
  const cause = room.name === home.name ? 'The text after # in the address opens a separate room.' : `This address opens a separate room, “${room.name}”.`
  return [`${cause} `, linkTo(`/${encodeURIComponent(home.name)}${home.isOpen ? '' : location.hash}`, `Go to the host's room, “${home.name}”.`)]
}

/** Remembers the room's peers across reloads. */
class KnownPeers {
  #room

  constructor(room) {
    this.#room = room
  }

  get #key() {
    return `starling-peers-${hash(JSON.stringify([this.#room.name, this.#room.password]))}`
  }

  /** Records the current peers, and returns the earlier ones that the connected peer does not name. */
  missing() {
    const now = Date.now(), current = this.#room.currentDoors
    const earlier = Object.entries(JSON.parse(browserStorage.get(this.#key) ?? '{}'))
      .filter(([door, seenMs]) => now - seenMs < PEERS_REMEMBERED_MS && !current.includes(door) && door !== location.origin)
    const all = [...current.map(door => [door, now]), ...earlier].slice(0, PEERS_MAX)
    browserStorage.set(this.#key, JSON.stringify(Object.fromEntries(all)))
    return earlier.map(([door]) => door)
  }

  forget() {
    browserStorage.remove(this.#key)
  }
}

/** Keeps the notice up to date. `doc` is the room's document. */
export function showWhereabouts(room, doc) {
  const peers = new KnownPeers(room), dismissedKey = () => `starling-stays-${hash(location.href)}`
  let settled = false, isNew = false, timer = 0
  const notice = () => {
    const missing = room.connected ? peers.missing() : [], isAlone = room.people.size === 1
    if (!tabStorage.get(dismissedKey())) {
      if (wayHome(room).length > 0 && room.failure?.kind !== 'forbidden') return wayHome(room)
      if ((isNew &&= isAlone)) return ['This room is new, and nobody else is here. If you expected others, check the link: each name and each password opens a separate room.']
    }
    if (!settled || !isAlone || missing.length === 0) return []
    const links = missing.slice(0, LINKS_MAX).flatMap(door => [' ', linkTo(addressAt(door), new URL(door).host)])
    return ['You are alone here, and this peer is not connected to another one that has served the room. The others may be at', ...links]
  }
  const show = () => {
    const parts = notice()
    $('whereabouts').hidden = parts.length === 0
    if ($('whereabouts-text').textContent !== parts.map(part => part.textContent ?? part).join('')) $('whereabouts-text').replaceChildren(...parts)
  }
  const settle = () => {
    settled = false
    clearTimeout(timer)
    timer = setTimeout(() => {
      settled = true
      show()
    }, SETTLE_MS)
    show()
  }
  let wasAlone
  room.addEventListener('people', () => {
    if (wasAlone !== (wasAlone = room.people.size === 1)) settle()
  })
  for (const event of ['status', 'refused']) room.addEventListener(event, settle)
  room.addEventListener('synced', () => {
    isNew = !home && doc.store.clients.size === 0
    show()
  }, { once: true })
  // Peers that have stayed for a day must still be remembered.
  addEventListener('pagehide', () => peers.missing())
  $('whereabouts-dismiss').addEventListener('click', () => {
    tabStorage.set(dismissedKey(), 'true')
    peers.forget()
    $('whereabouts').hidden = true
  })
  settle()
}
