// A js-libp2p host as its documentation has it for relays, with the library's own limits. One JSON argument: {listen, announce, relays, toJs}; `relays`
// makes it one, `toJs` says that it calls another of its kind. Commands and reports are JSON lines as in ../js-peer.mjs.
import { autoNAT } from '@libp2p/autonat'
import { autoNATv2 } from '@libp2p/autonat-v2'
import { circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import { dcutr } from '@libp2p/dcutr'
import { multiaddr } from '@multiformats/multiaddr'
import { Incoming, write } from '../js/streams.mjs'
import { options, report, serve } from '../js/process.mjs'
import { createTcpHost } from '../js/tcp-host.mjs'

const ECHO = '/echo/1.0.0'
const LIMITED = { runOnLimitedConnection: true }

const node = await createTcpHost({
  addresses: { listen: options.listen, announce: options.announce ?? [] },
  transports: [circuitRelayTransport()],
  services: {
    ...options.relays
      ? { relay: circuitRelayServer(), autoNAT: autoNAT(), autoNATv2: autoNATv2() }
      // Asked by its own kind to dial an address at a relay, the first AutoNAT takes the connection that it has with that relay, and closes it.
      : { dcutr: dcutr(), ...options.toJs ? {} : { autoNAT: autoNAT() }, autoNATv2: autoNATv2() }
  }
})
await node.handle(ECHO, async stream => {
  for await (const piece of new Incoming(stream)) await write(stream, piece)
  await stream.close()
}, LIMITED)

const ways = peer => node.getConnections()
  .filter(({ remotePeer, status }) => status === 'open' && (!peer || remotePeer.toString() === peer))
  .map(({ remoteAddr, direction, limits }) => ({ address: remoteAddr.toString(), direction, limited: limits != null }))

const commands = {
  async echo ({ addr, bytes }) {
    const stream = await node.dialProtocol(multiaddr(addr), ECHO, LIMITED)
    const back = (async () => {
      const incoming = new Incoming(stream)
      while (await incoming.next() !== null) { /* counted */ }
      return incoming.bytes
    })()
    await write(stream, new Uint8Array(bytes).fill(7))
    await stream.close()
    return { received: await back }
  },
  async dial ({ addr }) {
    await node.dial(multiaddr(addr))
  },
  async ways ({ peer }) {
    return { ways: ways(peer) }
  },
  async addresses () {
    return { addrs: node.getMultiaddrs().map(String) }
  }
}

report({ report: 'ready', peerId: node.peerId.toString(), addrs: node.getMultiaddrs().map(String) })
serve((command, parameters) => commands[command](parameters))
