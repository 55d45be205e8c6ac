// Starling beside two other implementations of libp2p in Rust, which only dial. Started by ./run.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { check, finish, require, skip } from '../../lib/checks.mjs'
import { Child, endAll } from '../../lib/children.mjs'
import { classpath, findJava } from '../../lib/java.mjs'
import { Host } from '../libp2p/peers.mjs'

const here = fileURLToPath(import.meta.url)
const OLDEST_NODE = 22
const LISTEN = ['/ip4/127.0.0.1/tcp/0', '/ip4/127.0.0.1/tcp/0/ws']

/** A Node that both run on: this one if it is new enough, else the one of the packages. */
function findNode () {
  if (Number(process.versions.node.split('.')[0]) >= OLDEST_NODE) return process.execPath
  const installed = fileURLToPath(new URL(`node_modules/node-${process.platform}-${process.arch}/bin/node`, import.meta.url))
  return existsSync(installed) ? installed : null
}

/** Why it cannot be done here, or null. */
function missing () {
  if (!findJava()) return 'there is no JDK 25'
  if (!findNode()) return 'it needs Node 22, and neither is this one nor is one in the packages'
  const made = spawnSync('unshare', ['-Urn', 'ip', 'link', 'set', 'lo', 'up'], { stdio: 'ignore' })
  return made.status === 0 ? null : 'no network namespace can be made here, and outside of one they would dial public peers'
}

function outside () {
  const why = missing()
  if (why) {
    skip('interop with rust-libp2p and smoldot', why)
    return finish()
  }
  const java = [findJava(), '--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow', '-cp', classpath()]
  const env = { ...process.env, INTEROP_JAVA: JSON.stringify(java) }
  process.exitCode = spawnSync('unshare', ['-Urn', findNode(), here], { env, stdio: 'inherit' }).status ?? 1
}

/** A host with the limits that everybody has. */
async function starling () {
  const [java, ...args] = JSON.parse(process.env.INTEROP_JAVA)
  const options = { listen: LISTEN, defaults: true }
  return new Host('starling', 'starling', java, [...args, 'dev.starling.interop.libp2p.HostMain', JSON.stringify(options)]).ready()
}

/** @param script what dials; it finds nobody else, and goes when it has noticed that we do not speak what it is for */
async function dialed (name, script, transport, more) {
  const host = await starling()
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

async function inside () {
  execFileSync('ip', ['link', 'set', 'lo', 'up'])
  try {
    await dialed('rust-libp2p', 'rust-libp2p.mjs', 'ws', async () => {})
    for (const transport of ['tcp', 'ws']) await dialed('smoldot', 'smoldot.mjs', transport, identified)
  } finally {
    await endAll()
  }
  finish()
}

await (process.env.INTEROP_JAVA ? inside() : outside())
