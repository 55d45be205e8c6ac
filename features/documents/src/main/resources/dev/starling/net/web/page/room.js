// The client for a room on any Starling peer: presence, cursors and a document. It uses y-websocket's protocol with some more messages.
//
// A room's document has these shared types:
// - `text`, a `Y.Text`: Plain text. The page shows an embed as U+FFFC and a carriage return as ␍, and ignores formatting.
// - `board`, a `Y.Array`: Polylines as `[colour, x, y, x, y, …]`, in ten-thousandths of the board's side. One that begins at the end of an
//   earlier one of the same colour continues its stroke. The eraser deletes all polylines of a stroke.
// - `chat`, a `Y.Array`: Messages as `{ id, after, from, text, at }`. `after` lists the ids of the preceding messages.
//
// A visitor's awareness state has these fields:
// - `user`: `{ name, color }`
// - `chat`: the message that is being typed at the pointer
// - `cursor`: `{ anchor, head }`, the selection in `text` as Yjs relative positions, in the format of `y-codemirror.next`; sent at most
//   every 100 ms
// - `call`: an id of this stay in the call
// - `muted`, `cameraOff`, `screen`: whether the participant sends no sound, no picture, or a screen in place of the camera
//
// A page ignores the fields that it does not know, so pages of different releases can share a room.
import { Outbox, applyWhole } from './outbox.js'
import { PIECE, concatenate, isUsable, joining, protectsPassword } from './way.js'

const SYNC = 0, AWARENESS = 1, QUERY = 3, GLIMPSE = 64, DOORS = 65, MEMBER = 67, AUTHOR = 68
const STEP_1 = 0, STEP_2 = 1, UPDATE = 2
const GOING_AWAY = 1001, TRY_LATER = 1013, FORBIDDEN = 4403, REJECTED = 4409
/** The time that a peer may take to exit after it has announced its end. */
const LEAVING_MS = 10000
// An acknowledgement repeats the document's delete set, so the next request waits longer after a long one.
const REQUEST_MS_MIN = 100, REQUEST_MS_MAX = 700, RESPONSE_BYTES_PER_MS = 20
const RENEWAL_MS = 15000
const QUIET_MS = 4000
const CONNECT_MS_MAX = 32000
const GLIMPSE_MS = 40
const TAKEN_AT_ONCE = 3
// After a reconnect, a user who is not reported within this time has left. Peers report their users every two seconds.
const UNSEEN_MS = 6000
const LATEST_MAX = 32, LINES_LOOKED_AT = 200
const WHOLE_TEXT_CHARS_MAX = 100000
// The server selects this subprotocol when it has read the password from the other one.
const PASSWORD_READ = 'starling.password'
const text = new TextEncoder()
const plain = new TextDecoder()

/** Returns the part of a text between the beginning and the end that it shares with an earlier version. */
function changedPart(now, before) {
  let start = 0, end = now.length
  while (start < end && now[start] === before[start]) start++
  for (let other = before.length; end > start && other > start && now[end - 1] === before[other - 1]; other--) end--
  return now.slice(start, end)
}

/** Encodes numbers and strings in Yjs's format. */
class Writer {
  #parts = []
  get bytes() {
    return concatenate(this.#parts)
  }
  uint(number) {
    const bytes = []
    for (; number > 127; number = Math.floor(number / 128)) bytes.push((number % 128) | 128)
    return this.raw([...bytes, number])
  }
  raw(bytes) {
    this.#parts.push(bytes)
    return this
  }
  block(bytes) {
    return this.uint(bytes.length).raw(bytes)
  }
}

class Reader {
  at = 0
  constructor(bytes) {
    this.bytes = bytes
  }
  uint() {
    let number = 0
    for (let unit = 1; ; unit *= 128) {
      if (this.at >= this.bytes.length) throw new RangeError('a message ends too early')
      const byte = this.bytes[this.at++]
      number += (byte & 127) * unit
      if (byte < 128) return number
    }
  }
  block() {
    const length = this.uint()
    return this.bytes.subarray(this.at, (this.at += length))
  }
  text() {
    return plain.decode(this.block())
  }
}

export class Room extends EventTarget {
  /** The client id of this page in awareness and in the document. */
  id = crypto.getRandomValues(new Uint32Array(1))[0]
  /** The awareness states by client id, including the local one. */
  people = new Map()
  connected = false
  /** The reason why the room is not connected, as `{ kind, detail }`, or null. status.js describes the kinds. */
  failure = null
  /** The URLs that the peer has named last. Unlike `doors`, they exclude the peers that it has lost. */
  currentDoors = []
  #clocks = new Map()
  #clock = 0
  #shown = {}
  #first
  #doors = []
  #at = 0
  #failures = 0
  /** When a peer announced its end, or null if a peer has sent a message since. */
  #endedMs = null
  /** Doubles when an attempt times out, so that a slow network or device still connects. */
  #connectMs = QUIET_MS
  #socket = null
  #heardMs = 0
  #over = false
  #retryTimer = 0
  #glimpse = null
  #glimpseMs = 0
  #glimpseTimer = 0
  #taken = 0
  /** The users that have not been reported since a connection was lost, with the time of the loss. */
  #unseen = new Map()
  #doc = null
  #link

  /**
   * @param server where to begin, as http://HOST:PORT; others are found when it is gone
   * @param name the room's
   * @param link the connection of an exported page (link.js), which replaces the server
   */
  constructor(server, name, password = '', link = null) {
    super()
    this.#link = link
    this.name = name
    this.password = password
    this.#first = server
    this.#doors = [server]
    if (link) link.onfailure = failure => this.#failed(failure)
    // A page in the back-forward cache is frozen, but the browser would keep its socket alive.
    addEventListener('pagehide', () => this.#disconnect())
    addEventListener('pageshow', event => event.persisted && this.#resume())
    setInterval(() => this.#look(), 1000)
    this.#connect()
  }

  get server() {
    return this.#doors[this.#at % this.#doors.length]
  }

  #tell(name, detail) {
    this.dispatchEvent(new CustomEvent(name, { detail }))
  }

  // ---- the connection

  #encodedPassword() {
    return btoa(String.fromCharCode(...text.encode(this.password))).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
  }

  /** Returns the current server's origin for a request that carries the password, or throws if the network could read it. */
  get #serverForPassword() {
    if (this.password && !protectsPassword(this.server)) throw new Error(`${this.server} would receive the password unencrypted; use https`)
    return this.server
  }

  #webSocket(path) {
    const url = `${this.#serverForPassword.replace(/^http/, 'ws')}/${path}`
    if (!this.password) return new WebSocket(url)
    return new WebSocket(url, [PASSWORD_READ, `${PASSWORD_READ}.${this.#encodedPassword()}`])
  }

  /** Fetches a resource below /-/ from the current server, with the password in a header. */
  async fetchWithPassword(path) {
    return fetch(`${this.#serverForPassword}/-/${path}`, { headers: this.password ? { 'Starling-Password': this.#encodedPassword() } : {} })
  }

  /** Returns a new socket to the peer's signalling server, which speaks the protocol of y-webrtc. */
  signalling() {
    return this.#link?.socket('signalling') ?? this.#webSocket('')
  }

  #connect() {
    let socket
    try {
      socket = this.#link?.socket('room') ?? this.#webSocket(encodeURIComponent(this.name))
    } catch (error) {
      // The browser forbids this URL, or it would expose the password.
      this.#failed({ kind: 'local', detail: error.message })
      return this.#next()
    }
    socket.binaryType = 'arraybuffer'
    this.#socket = socket
    this.#exchange = {}
    this.#heardMs = performance.now()
    socket.onopen = () => {
      if (this.#link) this.password = this.#link.password
      this.connected = true
      // A peer that is leaving can still accept a connection, so only its first message shows that it has returned.
      if (this.failure?.kind !== 'ended') this.failure = null
      this.#connectMs = QUIET_MS
      this.#taken = 0
      this.#send(new Writer().uint(PIECE))
      this.#send(new Writer().uint(GLIMPSE))
      this.#comeBack()
      this.#tell('status')
    }
    const join = joining(bytes => this.#heard(new Reader(bytes)))
    socket.onmessage = event => {
      if (socket !== this.#socket) return
      this.#failures = 0
      this.#endedMs = null
      this.failure = null
      this.#heardMs = performance.now()
      const bytes = new Uint8Array(event.data)
      if (bytes[0] === PIECE) join(bytes)
      else this.#heard(new Reader(bytes))
    }
    socket.onclose = event => this.#lost(socket, event.code, event.reason)
  }

  #lost(socket, code, reason) {
    if (socket !== this.#socket) return
    const wasConnected = this.connected
    this.#socket = null
    this.connected = false
    this.#markUnseen()
    if (code >= 4400 && code < 4500) {
      this.failure = { kind: code === FORBIDDEN ? 'forbidden' : 'refused', detail: reason }
      if (code !== FORBIDDEN) this.#outbox.reject()
      this.#tell('refused', { code, reason })
      return
    }
    if (code === GOING_AWAY) this.#failed({ kind: 'ended' })
    else if (code === TRY_LATER) this.#failed({ kind: 'busy', detail: reason })
    // A link reports its own attempts, which outlast this socket.
    else if (wasConnected || !this.#link) this.#failed({ kind: 'silent' })
    this.#next()
  }

  #markUnseen() {
    for (const client of this.people.keys()) {
      if (client !== this.id && !this.#unseen.has(client)) this.#unseen.set(client, performance.now())
    }
  }

  #failed({ kind, detail }) {
    if (kind === 'ended') this.#endedMs = performance.now()
    // Silence is expected from a peer that has announced its end. While it leaves, it also resets offers, which looks like a rejection.
    const expected = this.#endedMs !== null && (kind === 'silent' || (kind === 'rejected' && performance.now() - this.#endedMs < LEAVING_MS))
    this.failure = { kind: expected ? 'ended' : kind, detail }
    this.#tell('status')
  }

  /** Switches to the standby connection, so that the other users see no departure. */
  #next() {
    this.#at++
    const wait = this.#failures++ < this.#doors.length ? 50 * Math.random() : Math.min(2500, 200 * 2 ** (this.#failures - this.#doors.length))
    this.#retryTimer = setTimeout(() => this.#connect(), wait)
    this.#tell('status')
  }

  /** Runs once per second, because a peer that has lost its network does not close the socket. */
  #look() {
    const quiet = performance.now() - this.#heardMs
    if (this.#socket && quiet > (this.connected ? 3 * QUIET_MS : this.#connectMs)) {
      if (!this.connected) this.#connectMs = Math.min(CONNECT_MS_MAX, 2 * this.#connectMs)
      const dead = this.#socket
      dead.close()
      this.#lost(dead, 1006, '')
    } else if (this.connected && quiet > QUIET_MS) {
      this.#send(new Writer().uint(QUERY))
    }
    for (const [client, sinceMs] of this.#unseen) {
      if (performance.now() - sinceMs < UNSEEN_MS) continue
      // No peer reports users who left during the outage.
      for (const all of [this.#unseen, this.#clocks, this.people]) all.delete(client)
      this.#tell('people')
    }
    if (this.connected && Date.now() - this.#shownMs > RENEWAL_MS) this.#showAgain()
  }

  #send(writer) {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(writer.bytes)
  }

  leave() {
    this.#over = true
    this.#disconnect()
  }

  /** Withdraws this user's presence, and closes the connection without a retry. */
  #disconnect() {
    clearTimeout(this.#retryTimer)
    this.#send(new Writer().uint(AWARENESS).block(this.#encoded(null)))
    this.#socket?.close()
    this.#socket = null
    this.connected = false
  }

  #resume() {
    if (this.#over || this.#socket) return
    this.#markUnseen()
    this.#connect()
    this.#tell('status')
  }

  /** Reconnects with another password after a rejection. */
  again(password) {
    this.password = password
    if (this.#doc) this.#restore()
    this.#connect()
  }

  // ---- presence

  #shownMs = 0

  /** Merges these fields into the local awareness state. */
  show(fields) {
    this.#shown = { ...this.#shown, ...fields }
    this.#showAgain()
  }

  #encoded(state) {
    return new Writer().uint(1).uint(this.id).uint(++this.#clock).block(text.encode(JSON.stringify(state))).bytes
  }

  #showAgain() {
    this.#shownMs = Date.now()
    this.people.set(this.id, this.#shown)
    this.#send(new Writer().uint(AWARENESS).block(this.#encoded(this.#shown)))
    this.#tell('people')
  }

  /** The cursor disappears when this user leaves. */
  #comeBack() {
    this.#showAgain()
    if (this.#glimpse) this.glimpse(...this.#glimpse)
  }

  #heard(message) {
    switch (message.uint()) {
      case SYNC: return this.#sync(message)
      case AWARENESS: return this.#aware(new Reader(message.block()))
      case GLIMPSE: return this.#glimpsed(message)
      case DOORS: return this.#told(message)
      case MEMBER: return this.#admitted(message)
      case AUTHOR: return this.#named(message.uint(), message.text())
    }
  }

  #aware(message) {
    for (let left = message.uint(); left > 0; left--) {
      const client = message.uint(), clock = message.uint(), state = JSON.parse(message.text())
      if (client === this.id) {
        if (state === null && clock >= this.#clock) {
          // The other users believe that this one has left.
          this.#clock = clock
          this.#comeBack()
        }
        continue
      }
      this.#unseen.delete(client)
      const known = this.#clocks.get(client) ?? 0
      if (clock > known || (clock === known && state === null)) {
        this.#clocks.set(client, clock)
        if (state === null) this.people.delete(client)
        else this.people.set(client, state)
      }
    }
    this.#tell('people')
  }

  // ---- spaces

  /** In a space, the name of the member as which this page acts. The event 'member' reports it. */
  member = null
  #revision = null
  /** The client id under which the space accepts this page's insertions. */
  #client = this.id
  /** By client id, the verified name, or the callbacks that wait for it. */
  #authors = new Map()
  #clientOfLine = new WeakMap()

  #admitted(message) {
    const client = message.uint(), revision = message.uint(), socket = this.#socket
    if ((this.#revision ??= revision) !== revision) {
      // This page would send the withdrawn deletions again, as its own.
      socket.close()
      return this.#lost(socket, REJECTED, 'changes in the space were withdrawn or restored')
    }
    this.member = message.text()
    this.#client = client || this.id
    if (this.#doc) this.#doc.doc.clientID = this.#client
    this.#named(this.#client, this.member)
    for (const [author, name] of this.#authors) if (Array.isArray(name)) this.#send(new Writer().uint(AUTHOR).uint(author))
    this.#tell('member')
  }

  #named(client, name) {
    const waiting = this.#authors.get(client)
    this.#authors.set(client, name)
    if (Array.isArray(waiting)) waiting.forEach(callback => callback(name))
  }

  /** Passes the name of a chat line's author to a callback. In a space, that is the person whose device has signed it, and it may follow later. */
  withAuthor(line, callback) {
    if (this.member === null) return callback(line.from)
    if (!this.#clientOfLine.has(line)) {
      // Yjs has no public access to the client that has inserted an element.
      for (let item = this.#doc.doc.getArray('chat')._start; item; item = item.right) {
        for (const value of item.content.getContent()) if (value instanceof Object) this.#clientOfLine.set(value, item.id.client)
      }
    }
    const client = this.#clientOfLine.get(line), known = this.#authors.get(client)
    if (typeof known === 'string') return callback(known)
    if (known) return known.push(callback)
    this.#authors.set(client, [callback])
    this.#send(new Writer().uint(AUTHOR).uint(client))
  }

  // ---- cursors

  /** Sends an ephemeral update. */
  glimpse(...bytes) {
    this.#glimpse = bytes
    if (this.#glimpseTimer) return
    const wait = Math.max(0, this.#glimpseMs + GLIMPSE_MS - performance.now())
    const leave = () => {
      this.#glimpseTimer = 0
      this.#glimpseMs = performance.now()
      this.#send(new Writer().uint(GLIMPSE).raw(this.#glimpse))
    }
    if (wait === 0) leave()
    else this.#glimpseTimer = setTimeout(leave, wait)
  }

  #glimpsed(message) {
    // An empty message requests the next update, so a slow client gets the latest state and no queue.
    if (++this.#taken % TAKEN_AT_ONCE === 0) this.#send(new Writer().uint(GLIMPSE))
    for (let left = message.uint(); left > 0; left--) {
      const client = message.uint(), bytes = message.block()
      if (client !== this.id) this.#tell('glimpse', { client, bytes })
    }
  }

  /** Updates the URLs of other peers in the room. The order is kept, so that a lost server is not tried first. */
  #told(message) {
    const doors = []
    for (let left = message.uint(); left > 0; left--) doors.push(message.text())
    const here = this.server
    this.currentDoors = doors.filter(door => isUsable(door, this.#first, this.password))
    this.#doors = [here, ...new Set([...this.currentDoors, ...this.#doors].filter(door => door !== here))].slice(0, 32)
    this.#at = 0
    this.#tell('status')
  }

  get doors() {
    return this.#doors
  }

  /** Returns this peer's STUN and TURN servers, for the application's own RTCPeerConnection. */
  async iceServers() {
    if (this.#link) return this.#link.iceServers
    const answer = await this.fetchWithPassword('ice.json')
    return answer.ok ? answer.json() : []
  }

  // ---- the document

  #opening = null
  #outbox = new Outbox(() => [this.#doc.Y.encodeStateAsUpdate(this.#doc.doc), ...this.#held], () => this.#tell('unsent'), restored => this.#unsentText(restored))
  /** The restored edits that depend on missing content. They go only to the peer, which returns each once it can apply all of it. */
  #held = []
  /** The shared text at the last time when all edits were acknowledged. */
  #acknowledgedText = ''
  /** The state of the sync protocol on the current connection. */
  #exchange = {}

  /** Whether there are edits that no peer has acknowledged. The event 'unsent' reports changes. */
  get unsent() {
    return !this.#outbox.isEmpty
  }

  /** Whether the unsent edits outlast this page. */
  get storesUnsent() {
    return this.#outbox.durable
  }

  /** Returns the names of the shared types, and the ids of the chat lines, that have been unsent for at least this long. */
  unsentLabels(ageMs = 0) {
    return this.#outbox.labels(ageMs)
  }

  /** Returns the texts that a peer has rejected on earlier visits, as `{ text, discard }`. The document must be loaded. */
  rejectedTexts() {
    return this.#outbox.rejected()
  }

  /** An application may use this name for another type, so the type is not defined here. */
  #sharedText() {
    const type = this.#doc.doc.share.get('text')
    return type?.toDelta ? type.toString() : ''
  }

  #unsentText(restored) {
    const { doc } = this.#doc, labels = this.unsentLabels()
    const shared = labels.has('text') ? this.#sharedText() : ''
    const lines = (doc.share.get('chat')?.toArray?.() ?? []).filter(line => labels.has(line?.id)).map(line => line.text)
    // Restored edits are not part of the document while the content that they refer to is missing.
    const parts = [...(this.#held.length > 0 ? restored : []), shared.length > WHOLE_TEXT_CHARS_MAX ? changedPart(shared, this.#acknowledgedText) : shared, ...lines]
    return parts.filter(Boolean).join('\n\n')
  }

  /** Returns the room's Yjs document, which is loaded on first use. */
  document() {
    return (this.#opening ??= import('./yjs.js').then(Y => {
      const doc = new Y.Doc()
      doc.clientID = this.#client
      doc.on('update', (update, origin, _doc, { changedParentTypes }) => {
        if (origin === this) return
        const types = [...doc.share].filter(([, type]) => changedParentTypes.has(type)).map(([name]) => name)
        this.#outbox.add(update, origin?.chatLine ? [...types, origin.chatLine] : types)
        if (!this.#exchange.answered) return
        this.#sendSync(UPDATE, update)
        this.#requestAcknowledgement()
      })
      this.#doc = { doc, Y }
      this.#restore()
      this.#answer()
      return doc
    }))
  }

  #applyRestored(updates) {
    this.#held.push(...applyWhole(this.#doc.Y, this.#doc.doc, updates, this))
  }

  #restore() {
    const room = JSON.stringify([this.#first, this.name, this.#link?.invitation ?? this.password])
    this.#outbox.open(room, this.id, updates => this.#applyRestored(updates))
  }

  #sendSync(kind, content) {
    this.#send(new Writer().uint(SYNC).uint(kind).block(content))
  }

  /** Sends all that the peer lacks, once its state vector has arrived and the document is loaded. */
  #answer() {
    if (!this.#doc || !this.#exchange.vector) return
    const { doc, Y } = this.#doc
    // An invited page learns the room's password only from the peer.
    if (this.#link) this.#outbox.adopt(JSON.stringify([this.name, this.password]), updates => this.#applyRestored(updates))
    // A peer holds back all of a message with a missing dependency, so restored edits that lack one follow separately.
    const { store } = doc, { pendingStructs, pendingDs } = store
    store.pendingStructs = store.pendingDs = null
    const integrated = Y.encodeStateAsUpdate(doc, this.#exchange.vector)
    Object.assign(store, { pendingStructs, pendingDs })
    this.#sendSync(STEP_2, integrated)
    for (const update of this.#held) this.#sendSync(UPDATE, update)
    this.#exchange.answered = true
    this.#requestAcknowledgement()
  }

  /** A server handles messages in order, so its response to a SyncStep1 acknowledges all earlier edits, including deletions. */
  #requestAcknowledgement() {
    if (this.#exchange.request) return
    this.#exchange.request = { sequence: this.#outbox.sequence }
    this.#sendSync(STEP_1, this.#doc.Y.encodeStateVector(this.#doc.doc))
  }

  #sync(message) {
    const kind = message.uint(), content = message.block(), exchange = this.#exchange
    if (kind === STEP_1) {
      exchange.vector = content
      return this.#answer()
    }
    if (!this.#doc) return
    this.#doc.Y.applyUpdate(this.#doc.doc, content, this)
    if (kind !== STEP_2 || !exchange.request) return
    this.#outbox.acknowledge(exchange.request.sequence)
    if (!this.unsent) {
      this.#acknowledgedText = this.#sharedText()
      this.#held = []
    }
    if (!exchange.synced) this.#tell('synced')
    exchange.synced = true
    setTimeout(() => {
      exchange.request = null
      if (exchange === this.#exchange && this.unsent) this.#requestAcknowledgement()
    }, Math.min(REQUEST_MS_MAX, REQUEST_MS_MIN + content.length / RESPONSE_BYTES_PER_MS))
  }

  /** Posts a chat line, which later visitors and 'starling chat' also see. */
  async say(line) {
    const doc = await this.document()
    const id = [...crypto.getRandomValues(new Uint8Array(8))].map(byte => byte.toString(16).padStart(2, '0')).join('')
    // The lines without a successor become the parents of this one, which orders it after them.
    const chat = doc.getArray('chat'), latest = new Set()
    for (const said of chat.slice(Math.max(0, chat.length - LINES_LOOKED_AT))) {
      if (Array.isArray(said?.after)) said.after.forEach(before => latest.delete(before))
      if (typeof said?.id === 'string') latest.add(said.id)
    }
    const entry = { id, after: [...latest].slice(-LATEST_MAX), from: this.#shown.user?.name ?? 'anonymous', text: line, at: Date.now() }
    doc.transact(() => chat.push([entry]), { chatLine: id })
  }
}
