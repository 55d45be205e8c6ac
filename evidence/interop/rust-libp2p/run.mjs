// Starling beside two other implementations of libp2p in Rust, which only dial. Started by ./run.
import { fileURLToPath } from 'node:url'
import { check, finish, require } from '../../lib/checks.mjs'
import { Child, endAll } from '../../lib/children.mjs'
import { starling } from '../libp2p/peers.mjs'

const LISTEN = ['/ip4/127.0.0.1/tcp/0', '/ip4/127.0.0.1/tcp/0/ws']

/** @param script what dials; it finds nobody else, and goes when it has noticed that we do not speak what it is for */
async function dialed (name, script, transport, more) {
  const host = await starling('starling', { listen: LISTEN, defaults: true }).ready()
  const title = `${name} → starling ${transport}`
  const other = new Child(name, process.execPath, [fileURLToPath(new URL(script, import.meta.url)), host.address(transport)])
  try {
    let peer
    const connected = await check(`${title}: connected`, async () => {
      const { peerId, security, muxer } = await host.heard('connection', ({ state }) => state === 'open')
      require(security === '/noise' && muxer === '/yamux/1.0.0', `${security} ${muxer}`)
      peer = peerId
      return `${security} ${muxer}`
    })
    if (!connected) return
    await check(`${title}: 8 pings at once`, async () => {
      const { rttMs } = await host.call('pingsAtOnce', { peer, count: 8 })
      return `${Math.min(...rttMs).toFixed(1)} ms at best`
    })
    await more(title, host, peer)
  } finally {
    await other.quit(1)
    await host.quit()
  }
}

async function identified (title, host, peer) {
  await check(`${title}: says what it is`, async () => {
    const { agent } = await host.heard('identified', ({ peerId }) => peerId === peer)
    require(agent.includes('smoldot'), agent)
    return agent
  })
}

try {
  await dialed('rust-libp2p', 'rust-libp2p.mjs', 'ws', async () => {})
  for (const transport of ['tcp', 'ws']) await dialed('smoldot', 'smoldot.mjs', transport, identified)
} finally {
  await endAll()
}
finish()
