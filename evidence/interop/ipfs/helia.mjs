// Runs Helia with its default settings, except that it contacts no public server and tolerates late pings.
//
//   helia.mjs add PATH [BOOTSTRAP]     serves a file or folder, and prints its CID and addresses; with BOOTSTRAP, it announces the CID
//   helia.mjs get CID PATH ADDRESS     connects to ADDRESS, which is the provider or a DHT node, and saves the content
import { createReadStream, createWriteStream, mkdirSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { libp2pDefaults } from '@helia/libp2p'
import { globSource, unixfs } from '@helia/unixfs'
import { multiaddr } from '@multiformats/multiaddr'
import { createHelia } from 'helia'
import { CID } from 'multiformats/cid'

const { services, addresses } = libp2pDefaults()
for (const name of ['autoTLS', 'delegatedPeerRouting', 'delegatedContentRouting', 'upnp']) delete services[name]
// WebRTC would ask public STUN servers.
const listen = addresses.listen.filter(address => !address.includes('webrtc'))
// On a busy machine, Helia delays its own pings while it hashes blocks, and would then close the connection.
const connectionMonitor = { abortConnectionOnPingFailure: false }
const helia = createHelia({
  libp2p: { services, addresses: { listen }, peerDiscovery: [], connectionMonitor },
  http: { delegatedRouters: [], recursiveGateways: [] }
})
await helia.start()
const fs = unixfs(helia)

async function add (path, bootstrap) {
  let cid
  if (statSync(path).isDirectory()) {
    for await (const entry of fs.addAll(globSource(path, '**/*'), { wrapWithDirectory: true })) cid = entry.cid
  } else {
    cid = await fs.addByteStream(createReadStream(path))
  }
  if (bootstrap) {
    await helia.libp2p.dial(multiaddr(bootstrap))
    await helia.routing.provide(cid)
  }
  console.log(JSON.stringify({ cid: cid.toString(), addrs: helia.libp2p.getMultiaddrs().map(String) }))
}

async function save (cid, path) {
  if ((await fs.stat(cid)).type === 'directory') {
    mkdirSync(path)
    const entries = await Array.fromAsync(fs.ls(cid))
    for (let next = 0; next < entries.length; next += 64) {
      await Promise.all(entries.slice(next, next + 64).map(entry => save(entry.cid, join(path, entry.name))))
    }
  } else {
    mkdirSync(dirname(path), { recursive: true })
    await pipeline(fs.cat(cid), createWriteStream(path))
  }
}

const [command, ...operands] = process.argv.slice(2)
if (command === 'add') {
  await add(...operands)
} else {
  await helia.libp2p.dial(multiaddr(operands[2]))
  await save(CID.parse(operands[0]), operands[1])
  process.exit(0)
}
