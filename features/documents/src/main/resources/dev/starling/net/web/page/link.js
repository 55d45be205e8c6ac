// Connects the exported page to the peer that an invitation link names. The offer and the answer pass through a seed,
// encrypted with the key in the link. Afterwards the room runs on data channels that look like WebSockets.
import { gathered, open, seal } from './sealed.js'

const OFFER_PROTOCOL = '/starling/webrtc-offer/1.0.0'
const SEED = /^\/(ip[46])\/([0-9a-f.:]+)\/udp\/(\d+)\/webrtc-direct\/certhash\/u([\w-]{46})$/
const STEP_MS = 15000, PIECE_BYTES = 16000, BUFFER_BYTES = 1 << 20

const fromBase64 = text => Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), letter => letter.charCodeAt(0))

/** A failure of the network, the seed or the peer. Every other error has its cause in this browser. */
class RemoteError extends Error {}

class NoCandidatesError extends Error {}

function failureOf(error) {
  if (error instanceof NoCandidatesError) return { kind: 'no-candidates' }
  const kind = !(error instanceof RemoteError) ? 'local' : error.message.includes('did not accept the invitation') ? 'rejected' : 'silent'
  return { kind, detail: error.message || error.name }
}

const next = (target, name, failure) => new Promise((resolve, reject) => {
  target.addEventListener(name, resolve, { once: true })
  setTimeout(() => reject(new RemoteError(failure)), STEP_MS)
})

/** Returns the link that a URL fragment describes, or null if a part is missing or damaged. */
export function parseLink(fragment) {
  const fields = Object.fromEntries(new URLSearchParams(fragment.slice(1)))
  const seed = SEED.exec(fields.seed ?? '')
  return seed && fields.room && fields.peer && /^[\w-]{22}$/.test(fields.key) && /^\d+$/.test(fields.stun) ? new Link(fields, seed) : null
}

class Link {
  /** The room's secret and the servers for calls, which the peer sends with its answer. */
  password = ''
  iceServers = []
  #fields
  #seed
  #connection = null
  #connecting = null

  constructor(fields, [, family, ip, port, hash]) {
    this.name = fields.room
    this.invitation = `${fields.peer} ${fields.key}`
    this.#fields = fields
    // RFC 8122, section 5, requires upper case.
    const digest = [...fromBase64(hash).subarray(2)].map(byte => byte.toString(16).padStart(2, '0').toUpperCase())
    this.#seed = { family: family.toUpperCase(), ip, port, fingerprint: digest.join(':') }
  }

  /** Sends a message through the seed by webrtc-direct v2, and returns the peer's response. */
  async #exchange(message) {
    const { family, ip, port, fingerprint } = this.#seed
    const connection = new RTCPeerConnection()
    try {
      // The seed starts a Noise handshake on channel 0, which is ignored.
      connection.createDataChannel('', { negotiated: true, id: 0 })
      const channel = connection.createDataChannel(this.#fields.peer, { protocol: OFFER_PROTOCOL })
      channel.binaryType = 'arraybuffer'
      await connection.setLocalDescription()
      const offer = connection.localDescription.sdp
      const credential = 'libp2p+webrtc+v2/' + /a=ice-pwd:(\S+)/.exec(offer)[1]
      const sdp = ['v=0', `o=- 0 0 IN ${family} ${ip}`, 's=-', 't=0 0', 'a=ice-lite', `m=application ${port} UDP/DTLS/SCTP webrtc-datachannel`,
        `c=IN ${family} ${ip}`, /a=mid:\S+/.exec(offer)[0], `a=ice-ufrag:${credential}`, `a=ice-pwd:${credential}`, `a=fingerprint:sha-256 ${fingerprint}`,
        'a=setup:passive', 'a=sctp-port:5000', 'a=max-message-size:16384', `a=candidate:1 1 UDP 1 ${ip} ${port} typ host`, ''].join('\r\n')
      await connection.setRemoteDescription({ type: 'answer', sdp })
      await next(channel, 'open', `the seed at ${ip} cannot be reached on UDP port ${port}, or has another certificate than the link names`).catch(error => {
        if (connection.localDescription.sdp.includes('a=candidate:')) throw error
        throw new NoCandidatesError()
      })
      channel.send(await message)
      const { data } = await next(channel, 'message', 'the peer does not respond')
      if (typeof data === 'string') throw new RemoteError(data.slice(0, 200))
      return new Uint8Array(data)
    } finally {
      connection.close()
    }
  }

  async #connect() {
    if (!crypto.subtle) throw new Error('it permits encryption only on https pages; open the link with https')
    if (!globalThis.RTCPeerConnection) throw new Error('WebRTC is switched off; enable it, or use another browser')
    const { family, ip } = this.#seed, { stun } = this.#fields
    const iceServers = stun === '0' ? [] : [{ urls: `stun:${family === 'IP6' ? `[${ip}]` : ip}:${stun}` }]
    const connection = (this.#connection = new RTCPeerConnection({ iceServers }))
    const key = await crypto.subtle.importKey('raw', fromBase64(this.#fields.key), 'AES-GCM', false, ['encrypt', 'decrypt'])
    // This channel is never used. It puts the section for data channels into the offer.
    const first = connection.createDataChannel('', { negotiated: true, id: 0 })
    const offer = gathered(connection).then(sdp => seal(key, sdp))
    const [sealed, response] = await Promise.all([offer, this.#exchange(offer)])
    const answer = await open(key, response, sealed.subarray(0, 12)).then(JSON.parse).catch(() => {
      throw new RemoteError('the response is not from the invited peer')
    })
    Object.assign(this, { password: answer.password, iceServers: answer.iceServers })
    await connection.setRemoteDescription({ type: 'answer', sdp: answer.sdp })
    await next(first, 'open', 'no network path leads to the peer')
    first.onclose = () => this.#drop(connection)
    return connection
  }

  #drop(connection) {
    connection?.close()
    if (connection === this.#connection) this.#connecting = this.#connection = null
  }

  /** Returns a socket for 'room' or 'signalling'. Closing the room's open socket also gives up the connection. */
  socket(label) {
    this.#connecting ??= this.#connect().catch(error => {
      this.#drop(this.#connection)
      this.onfailure?.(failureOf(error))
      throw error
    })
    return new ChannelSocket(this.#connecting, label, connection => label === 'room' && this.#drop(connection))
  }
}

/** The part of the WebSocket interface that the page uses. A binary message is sent in pieces with a continuation byte. */
class ChannelSocket {
  readyState = WebSocket.CONNECTING
  #channel = null
  #queue = []
  #release = () => {}

  constructor(connecting, label, giveUp) {
    const ending = { code: 1006, reason: '' }
    connecting.then(connection => {
      if (this.readyState === WebSocket.CLOSED) return
      const channel = (this.#channel = connection.createDataChannel(label))
      Object.assign(channel, { binaryType: 'arraybuffer', bufferedAmountLowThreshold: BUFFER_BYTES / 2 })
      this.#release = () => giveUp(connection)
      channel.onbufferedamountlow = () => this.#flush()
      channel.onopen = () => this.#opened()
      channel.onmessage = event => {
        // Chromium can deliver the first message before the open event, and the response to it must not be dropped.
        this.#opened()
        const dismissal = typeof event.data === 'string' && /^close (\d+) (.*)/s.exec(event.data)
        if (!dismissal) return this.onmessage?.(event)
        this.#ended({ code: Number(dismissal[1]), reason: dismissal[2] })
        // A peer that is leaving waits for this, to know that the reason has arrived.
        this.close()
      }
      channel.onclose = () => this.#ended(ending)
    }).catch(() => this.#ended(ending))
  }

  #opened() {
    this.#flush()
    if (this.readyState !== WebSocket.CONNECTING) return
    this.readyState = WebSocket.OPEN
    this.onopen?.()
  }

  #ended(event) {
    if (this.readyState === WebSocket.CLOSED) return
    this.readyState = WebSocket.CLOSED
    this.onclose?.(event)
  }

  send(data) {
    if (typeof data === 'string') this.#queue.push(data)
    for (let at = 0; typeof data !== 'string' && at < data.length; at += PIECE_BYTES) {
      const part = data.subarray(at, at + PIECE_BYTES), piece = new Uint8Array(1 + part.length)
      piece[0] = at + PIECE_BYTES < data.length ? 1 : 0
      piece.set(part, 1)
      this.#queue.push(piece)
    }
    this.#flush()
  }

  #flush() {
    while (this.#queue.length > 0 && this.#channel.readyState === 'open' && this.#channel.bufferedAmount < BUFFER_BYTES) {
      this.#channel.send(this.#queue.shift())
    }
  }

  close() {
    this.readyState = WebSocket.CLOSED
    this.#channel?.close()
    this.#release()
  }
}
