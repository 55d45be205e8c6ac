// Voice and video calls among the people in a room. Each pair of browsers has a connection of its own for the media.
// The peer passes on their descriptions, which are encrypted with the room's secret, and names STUN and TURN servers.
import { KINDS } from './devices.js'
import { gathered, openBytes, seal } from './sealed.js'
import { addTile, updateTile } from './tile.js'

/** Each participant sends its video once for each other participant. */
export const PARTICIPANTS_MAX = 8
/** Signalling between peers is best effort, so an offer is repeated until it is answered. */
const REPEAT_MS = 2000, CONNECT_MS = 20000, CONNECT_MS_MAX = 80000
const BLANK_FRAME_MS = 500

const through = (data, stream) => new Response(new Blob([data]).stream().pipeThrough(stream))

const activityOf = state => [state?.screen && 'screen', state?.muted && 'muted'].filter(Boolean).join(', ')

/** Derives the signalling topic and its key. Peers that pass the messages on see only the topic. */
async function derive(room) {
  const text = new TextEncoder()
  const secret = await crypto.subtle.importKey('raw', text.encode(`starling call ${room.password}`), 'PBKDF2', false, ['deriveBits'])
  const bits = new Uint8Array(await crypto.subtle.deriveBits({ name: 'PBKDF2', hash: 'SHA-256', salt: text.encode(room.name), iterations: 100000 }, secret, 256))
  const key = await crypto.subtle.importKey('raw', bits.subarray(16), 'AES-GCM', false, ['encrypt', 'decrypt'])
  return { key, topic: `call-${btoa(String.fromCharCode(...bits.subarray(0, 16)))}` }
}

/**
 * Returns a black video that is sent while the camera is off. A page that does not know the awareness field `cameraOff`
 * would otherwise show the camera's last frame, or hold back the audio while it waits for a first one.
 */
function blankVideo() {
  const canvas = Object.assign(document.createElement('canvas'), { width: 160, height: 90 }), context = canvas.getContext('2d')
  const [track] = canvas.captureStream().getTracks()
  const timer = setInterval(() => (track.readyState === 'ended' ? clearInterval(timer) : context.fillRect(0, 0, canvas.width, canvas.height)), BLANK_FRAME_MS)
  return track
}

export class Call {
  /** The links to the other participants, by their client ids. */
  links = new Map()
  #room
  #tiles
  #localTile
  #devices
  #blank = blankVideo()
  /** Groups the outgoing tracks, so that receivers synchronize them. */
  #stream = new MediaStream()
  #secrets
  #iceServers
  #socket = null
  #timer = 0
  /** Distinguishes this stay in the call from an earlier one of the same page. It is null after the stay. */
  #session = crypto.randomUUID()

  /** Joins the room's call and shows it in the element `tiles`. The caller opens and releases the devices. */
  static async join(room, tiles, devices) {
    const [secrets, iceServers] = await Promise.all([derive(room), room.iceServers()])
    return new Call(room, tiles, devices, secrets, iceServers)
  }

  constructor(room, tiles, devices, secrets, iceServers) {
    this.#room = room
    this.#tiles = tiles
    this.#devices = devices
    this.#secrets = secrets
    this.#iceServers = iceServers
    this.#localTile = addTile(tiles, { local: true })
    room.addEventListener('people', this.#update)
    this.#timer = setInterval(() => this.#repeat(), REPEAT_MS)
    this.#repeat()
    devices.addEventListener('change', this.#devicesChanged)
    this.#devicesChanged()
  }

  #devicesChanged = () => {
    for (const link of this.links.values()) this.#attempt(link, () => this.#sendTracks(link))
    const { tracks: { audio, screen }, picture } = this.#devices
    this.#room.show({ call: this.#session, muted: !audio, cameraOff: !picture, screen: screen !== null })
  }

  #sendTracks({ connection }) {
    const { tracks: { audio }, picture } = this.#devices
    return Promise.all(connection.getTransceivers().map(({ sender, receiver }) =>
      sender.replaceTrack(receiver.track.kind === 'audio' ? audio : picture ?? this.#blank)))
  }

  /** Runs a step in this browser, and shows its failure on the tile, where it would otherwise look like a silent participant. */
  async #attempt(link, step) {
    try {
      await step()
    } catch (error) {
      if (link.connection.signalingState === 'closed') return
      link.error = error
      this.#update()
    }
  }

  leave() {
    clearInterval(this.#timer)
    this.#session = null
    this.#devices.removeEventListener('change', this.#devicesChanged)
    this.#room.removeEventListener('people', this.#update)
    this.#room.show({ call: undefined, muted: undefined, cameraOff: undefined, screen: undefined })
    this.#socket?.close()
    for (const client of this.links.keys()) this.#drop(client)
    this.#blank.stop()
    this.#localTile.remove()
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
    const local = this.#room.people.get(this.#room.id), { picture } = this.#devices
    updateTile(this.#localTile, local, activityOf(local), picture ? [picture] : [])
    for (const [client, link] of this.links) {
      const state = this.#room.people.get(client) ?? link.state
      const note = link.error ? `error in this browser: ${link.error.message}` : link.connection.connectionState !== 'connected' ? 'connecting …' : activityOf(state)
      updateTile(link.tile, state, note, link.tracks.filter(track => !(track.kind === 'video' && state?.cameraOff)))
    }
  }

  #admits(client) {
    return this.#session !== null && this.#sessionOf(client) !== undefined && (this.links.has(client) || this.links.size < PARTICIPANTS_MAX - 1)
  }

  #link(client, attempt) {
    this.#drop(client)
    const connection = new RTCPeerConnection({ iceServers: this.#iceServers, bundlePolicy: 'max-bundle' })
    const link = { connection, attempt, session: this.#sessionOf(client), tracks: [], tile: addTile(this.#tiles), upMs: performance.now() }
    connection.ontrack = ({ track }) => {
      link.tracks.push(track)
      this.#update()
    }
    connection.onconnectionstatechange = this.#update
    this.links.set(client, link)
    return link
  }

  #drop(client) {
    const link = this.links.get(client)
    this.links.delete(client)
    link?.connection.close()
    link?.tile.remove()
  }

  /** Each repetition has twice the time, so that a slow network or device still connects. */
  async #offer(client, connectMs = CONNECT_MS) {
    const link = Object.assign(this.#link(client, crypto.randomUUID()), { connectMs })
    await this.#attempt(link, async () => {
      for (const kind of KINDS) link.connection.addTransceiver(kind)
      await this.#negotiate(client, link)
    })
  }

  /** Negotiates both kinds in both directions, so that switching a device on later needs no new offer. */
  async #negotiate(client, link) {
    for (const transceiver of link.connection.getTransceivers()) {
      transceiver.direction = 'sendrecv'
      transceiver.sender.setStreams(this.#stream)
    }
    await this.#sendTracks(link)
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
      if (known?.attempt !== attempt || known.answered) return
      known.answered = true
      await this.#attempt(known, () => known.connection.setRemoteDescription({ type: 'answer', sdp }))
    } else if (known?.attempt !== attempt) {
      const link = this.#link(from, attempt)
      await this.#attempt(link, async () => {
        await link.connection.setRemoteDescription({ type: 'offer', sdp })
        await this.#negotiate(from, link)
      })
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
      if (link.connection.connectionState === 'connected') Object.assign(link, { upMs: performance.now(), connectMs: CONNECT_MS })
      else if (client < this.#room.id) continue
      else if (performance.now() - link.upMs > link.connectMs) this.#offer(client, Math.min(CONNECT_MS_MAX, 2 * link.connectMs))
      else if (link.sdp && !link.answered) this.#describe(client, link)
    }
  }
}
