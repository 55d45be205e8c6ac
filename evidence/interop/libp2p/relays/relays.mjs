// Who is what: a relay, a host at home, and a caller at another home or with a public address; each from Starling or js-libp2p.
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { check, finish, require } from '../../../lib/checks.mjs'
import { endAll } from '../../../lib/children.mjs'
import { Running, inNamespace, runStarling } from '../../../lib/starling.mjs'
import { poll } from '../../../lib/waiting.mjs'
import { Host } from '../peers.mjs'

const here = dirname(fileURLToPath(import.meta.url))
const ADDRESS = { relay: '11.0.0.1', far: '11.0.0.2' }
const SOON_MS = 60_000

/** Starts a js-libp2p host in a namespace. */
const js = (place, options) =>
  new Host('js', `js in ${place}`, ...inNamespace(place, process.execPath, [join(here, 'js-peer.mjs'), JSON.stringify(options)]))

/** @param home the kind of host that will have a place there */
async function relay (kind, home) {
  if (kind === 'js') {
    // It tells of no public address that nobody has verified yet, and a js host whose place came before that has no address.
    const listen = `/ip4/${ADDRESS.relay}/tcp/9001`
    const announce = home === 'js' ? [listen] : []
    const { peerId } = await js('relay', { relays: true, listen: [listen], announce }).heard('ready')
    return `${listen}/p2p/${peerId}`
  }
  return (await new Running('relay', 'seed', '--listen', `${ADDRESS.relay}:9001`, '--relay', '--ephemeral').heard('listening')).relay[0]
}

/** Behind a NAT, with a place at the relay. */
async function atHome (place, kind, by) {
  if (kind === 'js') {
    const host = js(place, { listen: ['/ip4/0.0.0.0/tcp/4001', `${by}/p2p-circuit`] })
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
    const caller = js(place, { listen: place === 'far' ? [`/ip4/${ADDRESS.far}/tcp/4001`] : [], toJs })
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

/** Pings a peer through the relay, and expects a direct connection by one of the methods. */
async function becomesDirect (namespace, by, peerId, methods) {
  const { out, err } = await runStarling(['ping', peerId, '--bootstrap', by, '-n', '16', '--interval', '500ms', '--json'], { namespace })
  const summary = JSON.parse(out.toString().trim().split('\n').at(-1) || '{}')
  require(summary.path === 'direct' && methods.includes(summary.method), `${JSON.stringify(summary)} ${err}`)
  return `relayed after ${Math.round(summary.relayedMs)} ms, directly after ${Math.round(summary.directMs)} ms`
}

/** Starts a relay and a host behind a NAT. Each kind of caller exchanges data with that host, and then `more` runs its checks. */
async function scenario (middle, home, callers, more = () => {}) {
  const route = `${middle} relay → ${home} at home`
  try {
    const by = await relay(middle, home)
    const { host, peerId } = await atHome('one', home, by)
    for (const kind of callers) {
      await check(`${kind} at home → ${route}: data is echoed`, async () => {
        const caller = await echoed('two', kind, by, peerId, 50_000, home === 'js')
        require(host.errors.length === 0, JSON.stringify(host.errors).slice(0, 600))
        await caller?.quit()
      })
    }
    await more(route, by, peerId)
  } catch (error) {
    await check(`${route}: the host gets a reservation`, () => { throw error })
  } finally {
    await endAll()
  }
}

await scenario('starling', 'js', ['starling', 'js'])
await scenario('starling', 'starling', ['js'], (route, by, peerId) =>
  check(`js with a public address → ${route}: dialed back directly`, async () => {
    const caller = await echoed('far', 'js', by, peerId, 50_000)
    await poll(() => caller.call('ways', { peer: peerId }), ({ ways }) => ways.some(({ address }) => !address.includes('/p2p-circuit')))
  }))
await scenario('js', 'starling', ['starling', 'js'], (route, by, peerId) =>
  check(`starling at home → ${route}: a direct connection through both NATs`, () => becomesDirect('two', by, peerId, ['tcp-open', 'punched'])))
await scenario('js', 'js', ['starling'], (route, by, peerId) =>
  check(`starling with a public address → ${route}: dialed back directly`, () => becomesDirect('far', by, peerId, ['dialed'])))
finish()
