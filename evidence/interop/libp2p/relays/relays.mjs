// Who is what: a relay, a host at home, and a caller at another home or with a public address; each from Starling or js-libp2p.
import { spawn } from 'node:child_process'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { check, finish, require } from '../../../lib/checks.mjs'
import { Child, endAll } from '../../../lib/children.mjs'
import { findNode } from '../peers.mjs'

const here = dirname(fileURLToPath(import.meta.url))
const launcher = join(here, '..', '..', '..', '..', 'starling')
const ADDRESS = { relay: '11.0.0.1', far: '11.0.0.2' }
const KINDS = ['starling', 'js']
const SOON_MS = 60_000
const inside = (place, command, args) => ['ip', ['netns', 'exec', place, command, ...args]]
const sleep = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds))

let nextId = 1

/** A js-libp2p host somewhere. */
class Js extends Child {
  constructor (place, options) {
    super(`js in ${place}`, ...inside(place, findNode(), [join(here, 'js-peer.mjs'), JSON.stringify(options)]))
  }

  async call (command, more = {}) {
    const id = nextId++
    this.tell(command, { id, ...more })
    const { failed, ...result } = await this.heard('reply', reply => reply.id === id, SOON_MS)
    if (failed !== undefined) throw new Error(`${this.name}: ${command}: ${failed}`)
    return result
  }
}

/** A command of Starling that runs until it is ended. */
class Running extends Child {
  constructor (place, ...args) {
    super(`starling ${args[0]} in ${place}`, ...inside(place, launcher, [...args, '--json']))
  }

  async quit () {
    return this.exit ?? this.terminate()
  }
}

/** A command of Starling that ends: its exit code, and what it wrote. */
function starling (place, args, input = '') {
  return new Promise((resolve, reject) => {
    const child = spawn(...inside(place, launcher, args))
    const out = []
    let err = ''
    child.stdout.on('data', piece => out.push(piece))
    child.stderr.on('data', text => { err += text })
    child.stdin.on('error', () => {})
    child.stdin.end(input)
    child.on('error', reject)
    child.on('close', code => resolve({ code, err, out: Buffer.concat(out) }))
  })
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
    for (let left = 100; left > 0; left--) {
      if ((await host.call('addresses')).addrs.some(addr => addr.includes('/p2p-circuit'))) return { host, peerId }
      await sleep(100)
    }
    throw new Error('no place at the relay within 10 s')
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
  const { code, out, err } = await starling(place, ['call', peerId, '/echo/1.0.0', '--bootstrap', by], Buffer.alloc(bytes, 7))
  require(code === 0 && out.length === bytes, `exit code ${code}, ${out.length} of ${bytes} bytes: ${err.slice(-500)}`)
  return null
}

async function scenario (name, body) {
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
    const { out, err } = await starling('two', ['ping', peerId, '--bootstrap', by, '-n', '8', '--interval', '500ms', '--json'])
    const summary = JSON.parse(out.toString().trim().split('\n').at(-1) || '{}')
    require(summary.path === 'direct' && ['tcp-open', 'punched'].includes(summary.method), `${JSON.stringify(summary)} ${err}`)
    return `relayed after ${Math.round(summary.relayedMs)} ms, directly after ${Math.round(summary.directMs)} ms`
  })
}

await scenario('js with a public address → starling relay → starling at home: dialed back directly', async () => {
  const by = await relay('starling')
  const { peerId } = await atHome('one', 'starling', by)
  const caller = await echoed('far', 'js', by, peerId, 50_000)
  for (let left = 100; left > 0; left--) {
    const { ways } = await caller.call('ways', { peer: peerId })
    if (ways.some(({ address }) => !address.includes('/p2p-circuit'))) return
    await sleep(100)
  }
  throw new Error(`only ${JSON.stringify(await caller.call('ways', { peer: peerId }))}`)
})

await scenario('starling with a public address → js relay → js at home: dialed back directly', async () => {
  const by = await relay('js', 'js')
  const { host, peerId } = await atHome('one', 'js', by)
  const caller = new Running('far', 'host', '--listen', `/ip4/${ADDRESS.far}/tcp/4001`, '--bootstrap', by, '--echo')
  const { peerId: own } = await caller.heard('listening')
  const { out, err } = await starling('far', ['ping', peerId, '--bootstrap', by, '-n', '8', '--interval', '500ms', '--json'])
  const summary = JSON.parse(out.toString().trim().split('\n').at(-1) || '{}')
  require(summary.path === 'direct' && summary.method === 'dialed', `${JSON.stringify(summary)} ${err} ${own} ${host.errors.length}`)
})
finish()
