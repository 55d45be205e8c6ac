// Who is what: a relay, a host at home, and a caller at another home or with a public address; each from Starling or js-libp2p.
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { check, finish, quick, require } from '../../../lib/checks.mjs'
import { Child, endAll } from '../../../lib/children.mjs'
import { Running, inNamespace, runStarling } from '../../../lib/starling.mjs'
import { poll } from '../../../lib/waiting.mjs'

const here = dirname(fileURLToPath(import.meta.url))
const ADDRESS = { relay: '11.0.0.1', far: '11.0.0.2' }
const KINDS = ['starling', 'js']
const SOON_MS = 60_000
/** The scenarios of quick mode: each implementation is the relay for the other. */
const QUICK = ['starling at home → js relay → starling at home: a direct', 'js at home → starling relay → js at home']

let nextId = 1

/** A js-libp2p host somewhere. */
class Js extends Child {
  constructor (place, options) {
    super(`js in ${place}`, ...inNamespace(place, process.execPath, [join(here, 'js-peer.mjs'), JSON.stringify(options)]))
  }

  async call (command, more = {}) {
    const id = nextId++
    this.tell(command, { id, ...more })
    const { failed, ...result } = await this.heard('reply', reply => reply.id === id, SOON_MS)
    if (failed !== undefined) throw new Error(`${this.name}: ${command}: ${failed}`)
    return result
  }
}

/** @param home the kind of host that will have a place there */
async function relay (kind, home) {
  if (kind === 'js') {
    // It tells of no public address that nobody has verified yet, and a js host whose place came before that has no address.
    const listen = `/ip4/${ADDRESS.relay}/tcp/9001`
    const announce = home === 'js' ? [listen] : []
    const { peerId } = await new Js('relay', { relays: true, listen: [listen], announce }).heard('ready')
    return `${listen}/p2p/${peerId}`
  }
  return (await new Running('relay', 'seed', '--listen', `${ADDRESS.relay}:9001`, '--relay').heard('listening')).relay[0]
}

/** Behind a NAT, with a place at the relay. */
async function atHome (place, kind, by) {
  if (kind === 'js') {
    const host = new Js(place, { listen: ['/ip4/0.0.0.0/tcp/4001', `${by}/p2p-circuit`] })
    const { peerId } = await host.heard('ready')
    await poll(() => host.call('addresses'), ({ addrs }) => addrs.some(addr => addr.includes('/p2p-circuit')), SOON_MS)
    return { host, peerId }
  }
  const host = new Running(place, 'host', '--bootstrap', by, '--echo')
  const { peerId } = await host.heard('listening')
  await host.heard('reached', ({ addrs }) => addrs.some(addr => addr.includes('/p2p-circuit')))
  return { host, peerId }
}

/** From that place to a peer by way of the relay: bytes there and back. */
async function echoed (place, kind, by, peerId, bytes, toJs = false) {
  if (kind === 'js') {
    const caller = new Js(place, { listen: place === 'far' ? [`/ip4/${ADDRESS.far}/tcp/4001`] : [], toJs })
    await caller.heard('ready')
    await caller.call('dial', { addr: by })
    const { received } = await caller.call('echo', { addr: `${by}/p2p-circuit/p2p/${peerId}`, bytes })
    require(received === bytes, `${received} of ${bytes} bytes came back`)
    return caller
  }
  const { code, out, err } = await runStarling(
    ['call', peerId, '/echo/1.0.0', '--bootstrap', by], { namespace: place, input: Buffer.alloc(bytes, 7) })
  require(code === 0 && out.length === bytes, `exit code ${code}, ${out.length} of ${bytes} bytes: ${err.slice(-500)}`)
  return null
}

async function scenario (name, body) {
  if (quick && !QUICK.some(start => name.startsWith(start))) return
  try {
    await check(name, body)
  } finally {
    await endAll()
  }
}

for (const middle of KINDS) {
  for (const home of KINDS) {
    for (const caller of KINDS) {
      if (middle === home && home === caller && caller === 'js') continue
      await scenario(`${caller} at home → ${middle} relay → ${home} at home: bytes there and back`, async () => {
        const by = await relay(middle, home)
        const { host, peerId } = await atHome('one', home, by)
        await echoed('two', caller, by, peerId, 50_000, home === 'js')
        require(host.errors.length === 0, JSON.stringify(host.errors).slice(0, 600))
      })
    }
  }
}

for (const middle of KINDS) {
  await scenario(`starling at home → ${middle} relay → starling at home: a direct connection through both NATs`, async () => {
    const by = await relay(middle)
    const { peerId } = await atHome('one', 'starling', by)
    const { out, err } = await runStarling(['ping', peerId, '--bootstrap', by, '-n', '8', '--interval', '500ms', '--json'], { namespace: 'two' })
    const summary = JSON.parse(out.toString().trim().split('\n').at(-1) || '{}')
    require(summary.path === 'direct' && ['tcp-open', 'punched'].includes(summary.method), `${JSON.stringify(summary)} ${err}`)
    return `relayed after ${Math.round(summary.relayedMs)} ms, directly after ${Math.round(summary.directMs)} ms`
  })
}

await scenario('js with a public address → starling relay → starling at home: dialed back directly', async () => {
  const by = await relay('starling')
  const { peerId } = await atHome('one', 'starling', by)
  const caller = await echoed('far', 'js', by, peerId, 50_000)
  await poll(() => caller.call('ways', { peer: peerId }), ({ ways }) => ways.some(({ address }) => !address.includes('/p2p-circuit')))
})

await scenario('starling with a public address → js relay → js at home: dialed back directly', async () => {
  const by = await relay('js', 'js')
  const { host, peerId } = await atHome('one', 'js', by)
  const caller = new Running('far', 'host', '--listen', `/ip4/${ADDRESS.far}/tcp/4001`, '--bootstrap', by, '--echo')
  const { peerId: own } = await caller.heard('listening')
  const { out, err } = await runStarling(['ping', peerId, '--bootstrap', by, '-n', '8', '--interval', '500ms', '--json'], { namespace: 'far' })
  const summary = JSON.parse(out.toString().trim().split('\n').at(-1) || '{}')
  require(summary.path === 'direct' && summary.method === 'dialed', `${JSON.stringify(summary)} ${err} ${own} ${host.errors.length}`)
})
finish()
