// Shared cursors for any page; pressing '/' writes a message at the cursor:
//   <script type="module" src="https://rooms.example.org/-/cursors.js?room=NAME#SECRET"></script>
import { Anchor, describe } from './anchors.js'
import { decoded } from './invitation.js'
import { Room } from './room.js'
import { unsentText } from './status.js'
import { browserStorage, tabStorage } from './storage.js'

const BIRDS = ['Starling', 'Robin', 'Wren', 'Finch', 'Swift', 'Heron', 'Lark', 'Magpie', 'Plover', 'Siskin', 'Dunnock', 'Avocet', 'Curlew', 'Linnet', 'Osprey', 'Puffin', 'Kestrel', 'Tern']
export const COLOURS = ['#0b7285', '#c2255c', '#5f3dc4', '#2b8a3e', '#c4510a', '#1864ab', '#9c36b5', '#7a5b00', '#c92a2a', '#087f5b']
const FOLLOW_MS = 45
/** A page may change its layout without an event. */
const VIEW_MS = 500
const SAID_MS = 6000
const SETTLE_MS = 3000
const NAME_KEY = 'starling-name', COLOUR_KEY = 'starling-colour'
const HEARD_MAX = 5
const LINE_CHARS_MAX = 300
/** The margin for a label's distance from its arrow, and for scrolling that the script has not seen yet. */
const NEAR_PIXELS = 400
const LABEL_LEFT = 14, LABEL_TOP = 17
const STYLE = `
:host { all: initial; position: fixed; inset: 0; contain: strict; pointer-events: none; z-index: 2147483000; font: 500 13px/1.35 system-ui, sans-serif; }
.cursor { position: absolute; left: 0; top: 0; will-change: transform; contain: layout style; transition: opacity .25s; --colour: #0b7285; }
.cursor.new, .cursor.away { opacity: 0; }
svg { display: block; width: 18px; height: 22px; fill: var(--colour); stroke: #fff; stroke-width: 1.5; filter: drop-shadow(0 1px 2px rgb(0 0 0 / .35)); }
.label { position: absolute; left: ${LABEL_LEFT}px; top: ${LABEL_TOP}px; max-width: 260px; width: max-content; padding: 3px 9px; border-radius: 4px 12px 12px 12px; background: var(--colour); color: #fff; box-shadow: 0 1px 4px rgb(0 0 0 / .25); overflow-wrap: anywhere; white-space: pre-wrap; }
.label.before { left: auto; right: 18px; }
.label.above { top: auto; bottom: 24px; }
.label.says { font-size: 14px; padding: 6px 11px; }
.label small { display: block; font-size: 11px; opacity: .85; }
.label.says small:empty { display: none; }
.line { position: absolute; pointer-events: auto; width: 240px; padding: 7px 12px; border: 0; outline: 0; border-radius: 4px 14px 14px 14px; font: inherit; font-size: 14px; color: #fff; background: var(--colour); box-shadow: 0 2px 8px rgb(0 0 0 / .3); }
.line::placeholder { color: rgb(255 255 255 / .8); }
.heard { position: absolute; left: 16px; bottom: 16px; display: grid; gap: 6px; max-width: min(340px, calc(100vw - 32px)); }
.heard div { justify-self: start; padding: 7px 12px; border-radius: 12px; background: #14212f; color: #fff; overflow-wrap: anywhere; box-shadow: 0 2px 8px rgb(0 0 0 / .3); }
.heard b { margin-right: 6px; }
@media (prefers-reduced-motion: reduce) { .cursor { transition: none; } }
`

export const short = (value, most) => (typeof value === 'string' ? value : '').slice(0, most)
export const nameOf = state => short(state?.user?.name, 40) || 'anonymous'
export const colourOf = state => (/^#[0-9a-f]{6}$/i.test(short(state?.user?.color, 8)) ? state.user.color : '#52657a')

const isNear = place => Boolean(place) && Math.min(place.x, place.y, innerWidth - place.x, innerHeight - place.y) > -NEAR_PIXELS

class Cursor {
  anchor = null
  /** The anchor of the last frame. */
  #drawn = null
  #place = null
  /** The distance in pixels by which the arrow trails its anchor. */
  #lag = [0, 0]
  #transform = ''
  /** The label's extent from the arrow's tip, measured in the next frame. */
  #reach = null
  /** Whether the cursor was last drawn in a visible position. */
  #near = true
  constructor(layer) {
    this.box = document.createElement('div')
    this.box.className = 'cursor new'
    const arrow = document.createElementNS('http://www.w3.org/2000/svg', 'svg')
    arrow.setAttribute('viewBox', '0 0 18 22')
    const path = document.createElementNS('http://www.w3.org/2000/svg', 'path')
    path.setAttribute('d', 'M2 2v15.2l4-3.7 2.6 6 2.9-1.2-2.6-5.9H15z')
    arrow.append(path)
    this.label = document.createElement('div')
    this.label.className = 'label'
    this.who = document.createElement('small')
    this.text = document.createElement('span')
    this.label.append(this.who, this.text)
    this.box.append(arrow, this.label)
    layer.append(this.box)
  }
  shows(state) {
    const says = short(state.chat, LINE_CHARS_MAX), before = this.label.textContent
    this.box.style.setProperty('--colour', colourOf(state))
    // Names and messages are inserted as text, never as HTML.
    this.who.textContent = says ? nameOf(state) : ''
    this.text.textContent = says || nameOf(state)
    this.label.classList.toggle('says', says !== '')
    if (this.label.textContent !== before) this.#reach = null
  }
  /** Returns whether the move needs a frame. A cursor far outside the window needs none. */
  goesTo(anchor) {
    this.anchor = anchor
    return this.#near || isNear(anchor.locate())
  }
  /** Reads the layout and moves one animation step; returns false on arrival. */
  step(ms) {
    const place = (this.#place = this.anchor?.locate())
    const before = place && this.#near && this.#drawn !== this.anchor && this.#drawn?.locate()
    this.#drawn = this.anchor
    if (before) this.#lag = [this.#lag[0] + before.x - place.x, this.#lag[1] + before.y - place.y]
    const moves = Boolean(place) && Math.hypot(...this.#lag) > 0.5
    this.#lag = this.#lag.map(length => (moves ? length * Math.exp(-ms / FOLLOW_MS) : 0))
    return moves
  }
  draw(view) {
    const place = this.#place
    if (!this.anchor) return
    this.#near = !place || isNear(place)
    this.box.classList.remove('new')
    // A cursor on something that this page does not show would point at the wrong thing anywhere.
    this.box.classList.toggle('away', !place || place.clipped)
    if (!place) return
    // Rounds to device pixels, because the name would blur between them.
    const [x, y] = [place.x + this.#lag[0], place.y + this.#lag[1]].map(length => Math.round(length * view.density) / view.density)
    const [right, down] = (this.#reach ??= [this.label.offsetWidth + LABEL_LEFT, this.label.offsetHeight + LABEL_TOP])
    this.label.classList.toggle('before', x <= view.width && x + right > view.width && x > view.width / 2)
    this.label.classList.toggle('above', y <= view.height && y + down > view.height && y > view.height / 2)
    const transform = `translate(${x}px, ${y}px)`
    if (transform !== this.#transform) this.box.style.transform = this.#transform = transform
  }
}

/**
 * Shows the other users' cursors in a room, and shares the local one.
 *
 * @param sayButton a button that begins a message at the cursor, for a device without keys
 */
export function showCursors(room, { heard = true, sayButton = null } = {}) {
  const host = document.createElement('div')
  const shadow = host.attachShadow({ mode: 'open' })
  const sheet = new CSSStyleSheet()
  sheet.replaceSync(STYLE)
  shadow.adoptedStyleSheets = [sheet]
  document.documentElement.append(host)
  const cursors = new Map()
  const glimpses = new Map()
  const pointer = { x: innerWidth / 2, y: innerHeight / 2, hovers: false }
  let frame = 0, lastMs = 0

  const draw = now => {
    frame = 0
    const ms = Math.min(100, now - lastMs)
    lastMs = now
    const view = { width: innerWidth, height: innerHeight, density: devicePixelRatio }
    // All reads of the layout precede the writes.
    const moving = [...cursors.values()].filter(cursor => cursor.step(ms)).length > 0
    for (const cursor of cursors.values()) cursor.draw(view)
    if (moving) soon()
  }
  const soon = () => {
    if (!frame) {
      if (performance.now() - lastMs > 100) lastMs = performance.now() - 16
      frame = requestAnimationFrame(draw)
    }
  }
  const point = (client, bytes) => {
    glimpses.set(client, new Anchor(bytes))
    if (cursors.get(client)?.goesTo(glimpses.get(client))) soon()
  }
  setInterval(() => {
    for (const anchor of glimpses.values()) anchor.refresh()
    if (glimpses.size > 0) soon()
  }, VIEW_MS)

  room.addEventListener('glimpse', ({ detail }) => point(detail.client, detail.bytes))
  room.addEventListener('people', () => {
    for (const [client, cursor] of cursors) {
      if (!room.people.has(client)) {
        cursor.box.remove()
        cursors.delete(client)
        glimpses.delete(client)
      }
    }
    for (const [client, state] of room.people) {
      if (client === room.id) continue
      if (!cursors.has(client)) {
        cursors.set(client, new Cursor(shadow))
        if (glimpses.has(client)) cursors.get(client).goesTo(glimpses.get(client))
      }
      cursors.get(client).shows(state)
    }
    soon()
  })
  const tell = () => room.glimpse(...describe(pointer.x, pointer.y, host))
  addEventListener('scroll', () => {
    // Scrolling moves the page under the pointer.
    if (pointer.hovers) tell()
    soon()
  }, { passive: true, capture: true })
  addEventListener('pointerout', event => { pointer.hovers &&= event.relatedTarget !== null })
  addEventListener('resize', soon)
  const move = event => {
    const hovers = event.pointerType !== 'touch'
    // A finger that writes a message leaves the cursor at what the message is about.
    if (!hovers && (event.target === host || sayButton?.contains(event.target))) return
    Object.assign(pointer, { x: event.clientX, y: event.clientY, hovers })
    tell()
  }
  // A tap has no movement.
  for (const name of ['pointermove', 'pointerdown']) addEventListener(name, move, { passive: true, capture: true })

  // ---- messages

  let line = null, fading = 0
  const end = () => {
    // Removing the input blurs it, which calls this again.
    const ended = line
    line = null
    ended?.remove()
  }
  const follow = () => {
    line.style.left = `${Math.max(0, Math.min(pointer.x + 12, innerWidth - 272))}px`
    line.style.top = `${Math.min(pointer.y + 14, innerHeight - 50)}px`
  }
  // A finger that moves on the input selects its text.
  addEventListener('pointermove', () => line && pointer.hovers && follow(), { passive: true })
  const ask = () => {
    clearTimeout(fading)
    line = document.createElement('input')
    line.className = 'line'
    line.placeholder = 'Write a message'
    line.maxLength = LINE_CHARS_MAX
    line.setAttribute('aria-label', 'Write a message to this room')
    line.style.setProperty('--colour', colourOf(room.people.get(room.id)))
    follow()
    line.addEventListener('input', () => room.show({ chat: line.value }))
    line.addEventListener('blur', () => {
      if (line) room.show({ chat: undefined })
      end()
    })
    line.addEventListener('keydown', event => {
      event.stopPropagation()
      if (event.key === 'Escape') {
        room.show({ chat: undefined })
        end()
      } else if (event.key === 'Enter' && !event.isComposing) {
        if (line.value.trim()) room.say(line.value.trim())
        fading = setTimeout(() => room.show({ chat: undefined }), line.value.trim() ? SAID_MS : 0)
        end()
      }
    })
    shadow.append(line)
    line.focus()
  }
  sayButton?.addEventListener('click', ask)
  addEventListener('keydown', event => {
    const writes = event.composedPath()[0]?.closest?.('input, textarea, select, [contenteditable]')
    if (event.key === '/' && !writes && !event.ctrlKey && !event.metaKey && !event.altKey) {
      event.preventDefault()
      ask()
    }
  })

  if (heard) {
    // Messages from users without a cursor, such as 'starling chat', appear in a corner.
    const corner = document.createElement('div')
    corner.className = 'heard'
    shadow.append(corner)
    const warning = document.createElement('div')
    room.addEventListener('unsent', () => {
      warning.textContent = unsentText(room)
      if (warning.textContent) corner.append(warning)
      else warning.remove()
    })
    // Messages in the first sync are old. Remote clocks cannot be trusted to show that.
    let synced = false
    room.addEventListener('synced', () => { synced = true })
    const hear = (from, text) => {
      if ([...room.people.values()].some(state => !state.terminal && nameOf(state) === from)) return
      if (corner.children.length >= HEARD_MAX) corner.firstChild.remove()
      const box = document.createElement('div')
      const who = document.createElement('b')
      who.textContent = short(from, 40)
      box.append(who, short(text, LINE_CHARS_MAX))
      corner.append(box)
      setTimeout(() => box.remove(), 2 * SAID_MS)
    }
    setTimeout(async () => {
      const doc = await room.document()
      doc.getArray('chat').observe(change => {
        for (const said of synced ? change.changes.delta.flatMap(step => step.insert ?? []).slice(-HEARD_MAX) : []) {
          if (typeof said?.text === 'string') room.withAuthor(said, from => hear(from, said.text))
        }
      })
    }, 500)
  }
}

/** Enters a room with the stored name and colour. A new visitor gets a bird's name and a colour that are not in use. */
export function enter(server, name, password, link) {
  const room = new Room(server, name, password, link)
  const stored = { name: browserStorage.get(NAME_KEY), color: tabStorage.get(COLOUR_KEY) }
  const any = all => all[Math.floor(Math.random() * all.length)]
  const take = () => {
    const others = [...room.people].filter(([client]) => client !== room.id).map(([, state]) => state)
    const free = (current, all, read) => {
      const taken = new Set(others.map(read))
      if (current && !(all.includes(current) && taken.has(current))) return current
      return any(all.filter(one => !taken.has(one))) ?? current
    }
    const mine = room.people.get(room.id)?.user
    const user = {
      name: room.member ?? (stored.name ? mine?.name ?? stored.name : free(mine?.name, BIRDS, nameOf)),
      color: stored.color || free(mine?.color, COLOURS, colourOf)
    }
    if (user.name === mine?.name && user.color === mine?.color) return
    browserStorage.set(NAME_KEY, user.name)
    tabStorage.set(COLOUR_KEY, user.color)
    room.show({ user })
  }
  take()
  room.addEventListener('people', take)
  room.addEventListener('member', take)
  // A user who has been here for a while keeps the name and colour.
  room.addEventListener('status', () => room.connected && setTimeout(() => room.removeEventListener('people', take), SETTLE_MS))
  return room
}

/** Stores the name that a visitor had at another origin of the room, unless this origin has one. Call it before `enter`. */
export function suggestName(name) {
  if (name && !browserStorage.get(NAME_KEY)) browserStorage.set(NAME_KEY, short(name, 40))
}

/** Changes the name that other users see. */
export function rename(room, name) {
  browserStorage.set(NAME_KEY, name || 'anonymous')
  room.show({ user: { ...room.people.get(room.id).user, name: name || 'anonymous' } })
}

// On another site's page, the script's URL names the room, and its fragment is the password.
const here = new URL(import.meta.url)
if (here.searchParams.has('room')) {
  const room = enter(here.origin, here.searchParams.get('room'), here.searchParams.get('password') ?? decoded(here.hash.slice(1)))
  room.addEventListener('refused', ({ detail }) => console.error(`Starling shows no cursors: ${detail.reason}.`))
  showCursors(room)
  window.starlingRoom = room
}
