// Voice and video calls among the people in a room. Each pair of browsers has a connection of its own for the media.
// The peer passes on their descriptions, which are encrypted with the room's secret, and names STUN and TURN servers.
import { colourOf, nameOf } from './cursors.js'
import { gathered, openBytes, seal } from './sealed.js'

/** Each participant sends its video once for each other participant. */
export const PARTICIPANTS_MAX = 8
/** Signalling between peers is best effort, so an offer is repeated until it is answered. */
const REPEAT_MS = 2000, CONNECT_MS = 20000

const through = (data, stream) => new Response(new Blob([data]).stream().pipeThrough(stream))

/** Derives the signalling topic and its key. Peers that pass the messages on see only the topic. */
async function derive(room) {
  const text = new TextEncoder()
  const secret = await crypto.subtle.importKey('raw', text.encode(`starling call ${room.password}`), 'PBKDF2', false, ['deriveBits'])
  const bits = new Uint8Array(await crypto.subtle.deriveBits({ name: 'PBKDF2', hash: 'SHA-256', salt: text.encode(room.name), iterations: 100000 }, secret, 256))
  const key = await crypto.subtle.importKey('raw', bits.subarray(16), 'AES-GCM', false, ['encrypt', 'decrypt'])
  return { key, topic: `call-${btoa(String.fromCharCode(...bits.subarray(0, 16)))}` }
}

/** Returns the camera and the microphone, or only the microphone if there is no camera or it is not permitted. */
const capture = () => navigator.mediaDevices.getUserMedia({ audio: true, video: { width: 640, height: 360 } })
  .catch(() => navigator.mediaDevices.getUserMedia({ audio: true }))

export class Call {
  /** The links to the other participants, by their client ids. */
  links = new Map()
  #room
  #tiles
  #media
  #secrets
  #iceServers
  #socket = null
  #timer = 0
  /** Distinguishes this stay in the call from an earlier one of the same page. */
  #session = crypto.randomUUID()

  /** Joins the room's call and shows it in the element `tiles`. Rejects if there is no microphone. */
  static async join(room, tiles) {
    const [secrets, iceServers] = await Promise.all([derive(room), room.iceServers()])
    return new Call(room, tiles, await capture(), secrets, iceServers)
  }

  constructor(room, tiles, media, secrets, iceServers) {
    this.#room = room
    this.#tiles = tiles
    this.#media = media
    this.#secrets = secrets
    this.#iceServers = iceServers
    this.#tile(room.id, media).querySelector('video').muted = true
    room.addEventListener('people', this.#update)
    this.#timer = setInterval(() => this.#repeat(), REPEAT_MS)
    this.#repeat()
    room.show({ call: this.#session })
  }

  /** Switches the local 'audio' or 'video' on or off. */
  send(kind, enabled) {
    for (const track of this.#media.getTracks()) if (track.kind === kind) track.enabled = enabled
    if (kind === 'audio') this.#room.show({ muted: !enabled })
  }

  get hasCamera() {
    return this.#media.getVideoTracks().length > 0
  }

  leave() {
    clearInterval(this.#timer)
    this.#room.removeEventListener('people', this.#update)
    this.#room.show({ call: undefined, muted: undefined })
    this.#socket?.close()
    for (const client of this.links.keys()) this.#drop(client)
    for (const track of this.#media.getTracks()) track.stop()
    this.#tiles.replaceChildren()
  }

  #tile(client, stream) {
    const tile = document.createElement('figure'), video = document.createElement('video')
    Object.assign(video, { autoplay: true, playsInline: true, srcObject: stream })
    tile.dataset.client = client
    tile.append(video, document.createElement('figcaption'))
    this.#tiles.append(tile)
    return tile
  }

  #sessionOf(client) {
    const session = this.#room.people.get(client)?.call
    return typeof session === 'string' ? session : undefined
  }

  /** The media does not pass through the room's peer, so a working link outlasts an outage of the room. */
  #isCurrent(client, link) {
    const state = this.#room.people.get(client)
    if (state) {
      Object.assign(link, { state, roomLost: false })
      return this.#sessionOf(client) === link.session
    }
    link.roomLost ||= !this.#room.connected
    return link.roomLost && link.connection.connectionState === 'connected'
  }

  #update = () => {
    for (const [client, link] of this.links) if (!this.#isCurrent(client, link)) this.#drop(client)
    for (const client of this.#room.people.keys()) {
      // Of two participants, the one with the lower id makes the offer.
      if (client > this.#room.id && !this.links.has(client) && this.#admits(client)) this.#offer(client)
    }
    for (const tile of this.#tiles.children) {
      const client = Number(tile.dataset.client), state = this.#room.people.get(client) ?? this.links.get(client)?.state
      const waiting = client !== this.#room.id && this.links.get(client).connection.connectionState !== 'connected'
      tile.style.setProperty('--colour', colourOf(state))
      tile.lastChild.textContent = nameOf(state) + (waiting ? ' (connecting …)' : state?.muted ? ' (muted)' : '')
    }
  }

  #admits(client) {
    return this.#sessionOf(client) !== undefined && (this.links.has(client) || this.links.size < PARTICIPANTS_MAX - 1)
  }

  #link(client, attempt) {
    this.#drop(client)
    const connection = new RTCPeerConnection({ iceServers: this.#iceServers, bundlePolicy: 'max-bundle' })
    const tracks = []
    const link = { connection, attempt, session: this.#sessionOf(client), tile: this.#tile(client, null), upMs: performance.now() }
    connection.ontrack = ({ track }) => {
      // Chromium does not start an element whose stream gains only an audio track later, so the stream is replaced.
      tracks.push(track)
      link.tile.querySelector('video').srcObject = new MediaStream(tracks)
    }
    connection.onconnectionstatechange = this.#update
    for (const track of this.#media.getTracks()) connection.addTrack(track, this.#media)
    this.links.set(client, link)
    return link
  }

  #drop(client) {
    const link = this.links.get(client)
    this.links.delete(client)
    link?.connection.close()
    link?.tile.remove()
  }

  async #offer(client) {
    const link = this.#link(client, crypto.randomUUID())
    if (!this.hasCamera) link.connection.addTransceiver('video', { direction: 'recvonly' })
    await this.#describe(client, link)
  }

  async #describe(client, link) {
    link.sdp ??= await gathered(link.connection)
    const plain = JSON.stringify({ from: this.#room.id, to: client, attempt: link.attempt, sdp: link.sdp })
    const sealed = await seal(this.#secrets.key, await through(plain, new CompressionStream('deflate')).arrayBuffer())
    if (this.#socket?.readyState === WebSocket.OPEN) {
      this.#socket.send(JSON.stringify({ type: 'publish', topic: this.#secrets.topic, data: btoa(String.fromCharCode(...sealed)) }))
    }
  }

  async #received(data) {
    const packed = await openBytes(this.#secrets.key, Uint8Array.from(atob(data), letter => letter.charCodeAt(0)))
    const { from, to, attempt, sdp } = await through(packed, new DecompressionStream('deflate')).json()
    if (to !== this.#room.id || !this.#admits(from)) return
    const known = this.links.get(from)
    if (from > to) {
      if (known?.attempt === attempt && !known.connection.remoteDescription) await known.connection.setRemoteDescription({ type: 'answer', sdp })
    } else if (known?.attempt !== attempt) {
      const link = this.#link(from, attempt)
      await link.connection.setRemoteDescription({ type: 'offer', sdp })
      await this.#describe(from, link)
    } else if (known.sdp) {
      await this.#describe(from, known)
    }
  }

  /** Reconnects the signalling, repeats unanswered offers, and replaces the links that have been down for long. */
  #repeat() {
    if (!this.#socket || this.#socket.readyState === WebSocket.CLOSED) {
      const socket = (this.#socket = this.#room.signalling())
      socket.onopen = () => socket.send(JSON.stringify({ type: 'subscribe', topics: [this.#secrets.topic] }))
      socket.onmessage = ({ data }) => this.#received(JSON.parse(data).data).catch(error => console.warn('a call message was dropped', error))
    }
    for (const [client, link] of [...this.links]) {
      if (link.connection.connectionState === 'connected') link.upMs = performance.now()
      else if (client < this.#room.id) continue
      else if (performance.now() - link.upMs > CONNECT_MS) this.#offer(client)
      else if (link.sdp && !link.connection.remoteDescription) this.#describe(client, link)
    }
  }
}
