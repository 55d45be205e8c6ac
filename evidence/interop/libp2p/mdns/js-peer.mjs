// The unmodified multicast DNS of js-libp2p, without the rest of it. One JSON argument: { addresses: [multiaddr, …] }.
// Reports as JSON lines: ready, found { peer, addresses }. The command {"command":"quit"} on stdin ends it.
import { defaultLogger } from '@libp2p/logger'
import { mdns } from '@libp2p/mdns'
import { multiaddr } from '@multiformats/multiaddr'
import { options, report, serve } from '../js/process.mjs'

const discovery = mdns({ interval: 1000 })({
  addressManager: { getAddresses: () => options.addresses.map(text => multiaddr(text)) },
  logger: defaultLogger()
})
discovery.addEventListener('peer', ({ detail }) => report({
  report: 'found',
  peer: detail.id.toString(),
  addresses: detail.multiaddrs.map(String)
}))
await discovery.start()
report({ report: 'ready' })
serve(() => {}, () => discovery.stop())
