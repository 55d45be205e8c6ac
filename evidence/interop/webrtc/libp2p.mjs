// js-libp2p with both WebRTC transports, for the page and for Node.js. No public STUN server is used.
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import { identify } from '@libp2p/identify'
import { ping } from '@libp2p/ping'
import { webRTC, webRTCDirect } from '@libp2p/webrtc'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'

const ECHO = '/echo/1.0.0'
const TIMEOUT_MS = 60_000

async function write (stream, data) {
  if (!stream.send(data)) await stream.onDrain()
}

export async function createNode ({ listen = [], iceServers = [] } = {}) {
  const node = await createLibp2p({
    addresses: { listen },
    transports: [
      webRTCDirect({ rtcConfiguration: { iceServers: [] } }),
      webRTC({ rtcConfiguration: { iceServers } }),
      circuitRelayTransport()
    ],
    connectionManager: { dialTimeout: TIMEOUT_MS, addressDialTimeout: TIMEOUT_MS },
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify(), ping: ping() }
  })
  await node.handle(ECHO, async stream => {
    for await (const chunk of stream) await write(stream, chunk)
    await stream.close()
  }, { runOnLimitedConnection: false })
  return node
}

/** Dials an address, pings it, and checks the echo of `bytes` bytes on each of `streams` consecutive streams. */
export async function exercise (node, address, { bytes = 1 << 20, streams = 1 } = {}) {
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const identified = new Promise(resolve => node.addEventListener('peer:identify', ({ detail }) =>
    address.endsWith(String(detail.peerId)) && resolve(detail)))
  const connection = await node.dial(multiaddr(address), { signal })
  const { agentVersion } = await identified
  await node.services.ping.ping(connection.remotePeer, { signal })
  const data = Uint8Array.from({ length: bytes }, (_, i) => i % 251)
  for (let i = 0; i < streams; i++) {
    const stream = await connection.newStream(ECHO, { signal })
    const writing = (async () => {
      for (let at = 0; at < bytes; at += 65_536) await write(stream, data.subarray(at, at + 65_536))
      await stream.close()
    })()
    let received = 0
    for await (const chunk of stream) {
      if (!chunk.subarray().every(byte => byte === received++ % 251)) throw new Error(`byte ${received} of the echo is wrong`)
    }
    await writing
    if (received !== bytes) throw new Error(`the echo has ${received} bytes, not ${bytes}`)
  }
  return { agent: agentVersion, address: connection.remoteAddr.toString(), limited: connection.limits !== undefined }
}
