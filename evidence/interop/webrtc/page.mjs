// The test page. esbuild bundles it, and the checks call its functions through Playwright.
import SimplePeer from 'simple-peer/simplepeer.min.js'
import { WebrtcProvider } from 'y-webrtc'
import * as Y from 'yjs'
import { createNode, exercise } from './libp2p.mjs'

const BLOCK_BYTES = 64 << 10
const BUFFER_BYTES = 1 << 20
const connections = new Map()

function once (target, name, milliseconds = 60_000) {
  return new Promise((resolve, reject) => {
    target.addEventListener(name, resolve, { once: true })
    setTimeout(() => reject(new Error(`no "${name}" event within ${milliseconds} ms`)), milliseconds)
  })
}

async function opened (channel) {
  channel.binaryType = 'arraybuffer'
  if (channel.readyState !== 'open') await once(channel, 'open')
  return channel
}

async function send (channel, data) {
  channel.bufferedAmountLowThreshold = BUFFER_BYTES / 2
  if (channel.bufferedAmount > BUFFER_BYTES) await once(channel, 'bufferedamountlow')
  channel.send(data)
}

async function describe (connection) {
  await connection.setLocalDescription()
  while (connection.iceGatheringState !== 'complete') await once(connection, 'icegatheringstatechange')
  return connection.localDescription.sdp
}

async function create (id, iceServers, rsa = false) {
  const algorithm = { name: 'RSASSA-PKCS1-v1_5', modulusLength: 2048, publicExponent: Uint8Array.of(1, 0, 1), hash: 'SHA-256' }
  const connection = new RTCPeerConnection({ iceServers, certificates: rsa ? [await RTCPeerConnection.generateCertificate(algorithm)] : [] })
  connection.incoming = []
  connection.ondatachannel = ({ channel }) => connection.incoming.push(channel)
  connections.set(id, connection)
  return connection
}

/** Checks the echo of an empty, a text and `count` binary messages. */
async function echo (channel, count, bytes) {
  const received = []
  channel.onmessage = ({ data }) => received.push(data)
  await opened(channel)
  channel.send('')
  channel.send('größe')
  for (let i = 0; i < count; i++) await send(channel, Uint8Array.from({ length: bytes }, (_, at) => (i + at) % 251))
  while (received.length < count + 2) await once(channel, 'message')
  const right = received.slice(2).every((data, i) =>
    data.byteLength === bytes && new Uint8Array(data).every((byte, at) => byte === (i + at) % 251))
  if (received[0] !== '' || received[1] !== 'größe' || !right) throw new Error('the echo differs from what was sent')
}

Object.assign(window, {
  async offer ({ id, iceServers = [], media = false, rsa }) {
    const connection = await create(id, iceServers, rsa)
    if (media) connection.addTransceiver('audio')
    connection.createDataChannel('first')
    return describe(connection)
  },

  async answer ({ id, sdp, iceServers = [], rsa }) {
    const connection = await create(id, iceServers, rsa)
    await connection.setRemoteDescription({ type: 'offer', sdp })
    return describe(connection)
  },

  accept: ({ id, sdp }) => connections.get(id).setRemoteDescription({ type: 'answer', sdp }),
  hangUp: ({ id }) => connections.get(id).close(),

  async echo ({ id, count = 4, bytes = 262_144 }) {
    const channel = connections.get(id).createDataChannel('echo')
    await echo(channel, count, bytes)
    channel.close()
    await once(channel, 'close')
  },

  /** Returns the properties of the first channel that the remote side has opened, after an echo on it. */
  async incoming ({ id }) {
    const connection = connections.get(id)
    if (connection.incoming.length === 0) await once(connection, 'datachannel')
    const channel = connection.incoming[0]
    await echo(channel, 1, 100)
    return { label: channel.label, ordered: channel.ordered, maxRetransmits: channel.maxRetransmits }
  },

  /** Sends numbered messages on a new channel, and returns the numbers that come back. */
  async numbers ({ id, count, options }) {
    const channel = await opened(connections.get(id).createDataChannel('numbers', options))
    const received = []
    channel.onmessage = ({ data }) => received.push(parseInt(data))
    for (let i = 0; i < count; i++) {
      channel.send(String(i).padEnd(i % 10 === 0 ? 3000 : 10))
      await new Promise(resolve => setTimeout(resolve, 20))
    }
    await new Promise(resolve => setTimeout(resolve, 3000))
    return received
  },

  /** Moves bytes in one direction, and returns the milliseconds that this took. */
  async bulk ({ id, bytes, upload }) {
    const channel = await opened(connections.get(id).createDataChannel('bulk'))
    const start = performance.now()
    if (upload) {
      const block = new Uint8Array(BLOCK_BYTES)
      for (let left = bytes; left > 0; left -= BLOCK_BYTES) await send(channel, block)
      channel.send('count')
      const { data } = await once(channel, 'message')
      if (Number(data) !== bytes) throw new Error(`${data} of ${bytes} bytes arrived`)
    } else {
      channel.send(String(bytes))
      await new Promise(resolve => { channel.onmessage = ({ data }) => (bytes -= data.byteLength) <= 0 && resolve() })
    }
    return performance.now() - start
  },

  /** Dials by webrtc-direct v2, which leaves the offer as it is. Returns the size of the first message on channel 0. */
  async dialV2 ({ ip, port, fingerprint }) {
    const connection = await create('v2', [])
    const channel = connection.createDataChannel('', { negotiated: true, id: 0 })
    channel.binaryType = 'arraybuffer'
    await connection.setLocalDescription()
    const credential = 'libp2p+webrtc+v2/' + /a=ice-pwd:(\S+)/.exec(connection.localDescription.sdp)[1]
    const sdp = ['v=0', `o=- 0 0 IN IP4 ${ip}`, 's=-', 't=0 0', 'a=ice-lite', `m=application ${port} UDP/DTLS/SCTP webrtc-datachannel`,
      `c=IN IP4 ${ip}`, 'a=mid:0', `a=ice-ufrag:${credential}`, `a=ice-pwd:${credential}`, `a=fingerprint:sha-256 ${fingerprint}`,
      'a=setup:passive', 'a=sctp-port:5000', 'a=max-message-size:16384', `a=candidate:1 1 UDP 1 ${ip} ${port} typ host`, ''].join('\r\n')
    await connection.setRemoteDescription({ type: 'answer', sdp })
    return (await once(channel, 'message')).data.byteLength
  },

  /** Connects simple-peer, which queues its signals in `signals`. The echo of a text, or an error, appears in `simpleEcho`. */
  simplePeer ({ initiator }) {
    const peer = window.simple = new SimplePeer({ initiator, config: { iceServers: [] } })
    window.signals = []
    peer.on('signal', signal => window.signals.push(signal))
    peer.on('connect', () => peer.send('hello'))
    peer.on('data', data => { window.simpleEcho ??= new TextDecoder().decode(data) })
    peer.on('error', error => { window.simpleEcho ??= String(error) })
  },

  async libp2p ({ address, iceServers, ...options }) {
    const node = await createNode({ iceServers })
    try {
      return await exercise(node, address, options)
    } finally {
      await node.stop()
    }
  },

  /** Reserves a slot at a relay, and returns the address at which this page accepts /webrtc. */
  async libp2pListen ({ relay, iceServers }) {
    const node = await createNode({ listen: [`${relay}/p2p-circuit`, '/webrtc'], iceServers })
    return node.getMultiaddrs().map(String).find(address => address.includes('/p2p-circuit/webrtc'))
  },

  joinYjs ({ room, signaling, password }) {
    const doc = new Y.Doc()
    window.text = doc.getText('notes')
    window.provider = new WebrtcProvider(room, doc, { signaling: [signaling], password, peerOpts: { config: { iceServers: [] } } })
  }
})
