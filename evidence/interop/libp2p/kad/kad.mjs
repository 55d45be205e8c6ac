// Ten hosts of js-libp2p and ten of Starling in one Kademlia network: each operation from one kind to the other, and the commands of
// ./starling in between. Started by ./run.
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { check, finish, require } from '../../../lib/checks.mjs'
import { endAll } from '../../../lib/children.mjs'
import { driver } from '../../../lib/java.mjs'
import { runForJson } from '../../../lib/starling.mjs'
import { poll } from '../../../lib/waiting.mjs'
import { HOST_JVM, Host } from '../peers.mjs'

const here = dirname(fileURLToPath(import.meta.url))
const HOSTS = 10
// Lookups lead on from there.
const ENOUGH = 5
const READY_MS = 120_000
// A host whose request has timed out tries again after 10, 20, 40 and 80 seconds.
const JOIN_MS = 180_000
const CONTENT = 'bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy'

/** Hosts of one kind in one process. */
class Hosts extends Host {
  async ready () {
    Object.assign(this, await this.heard('ready', () => true, READY_MS))
    return this
  }

  /** A command for one of them. */
  ask (host, command, more = {}) {
    return this.call(command, { host, ...more }, READY_MS)
  }

  async known () {
    const all = await Promise.all(this.peerIds.map((_, host) => this.ask(host, 'members')))
    return Math.min(...all.map(({ known }) => known))
  }
}

const command = (...args) => runForJson([...args, '--private'])

const js = await new Hosts('js', 'js', process.execPath, [join(here, 'js-peer.mjs'), JSON.stringify({ hosts: HOSTS })]).ready()
// The js-libp2p hosts share one thread. While they connect to each other, they may answer too late for a joining host.
await poll(() => js.known(), known => known >= ENOUGH, JOIN_MS, 1000)
const settings = { hosts: HOSTS, bootstrap: [js.addrs[0]] }
const starling = await new Hosts('starling', 'starling', ...driver('dev.starling.interop.libp2p.KadMain', settings, HOST_JVM)).ready()

await check(`${HOSTS} hosts of js-libp2p and ${HOSTS} of Starling know each other`, async () => {
  const read = async () => [await js.known(), await starling.known()]
  const known = await poll(read, counts => counts.every(count => count >= ENOUGH), JOIN_MS, 1000)
  return `each ${Math.min(...known)} others or more`
})

for (const [from, to] of [[js, starling], [starling, js], [starling, starling]]) {
  const way = `${from.kind} → ${to.kind}`
  const [one, other] = [3, 7]
  await check(`${way}: a peer is found by its id`, async () => {
    for (const host of [0, 4, 9]) {
      const { addrs } = await from.ask(host, 'findPeer', { peer: to.peerIds[9 - host] })
      require(addrs.some(addr => to.addrs[9 - host].startsWith(addr)), `${addrs} instead of ${to.addrs[9 - host]}`)
    }
  })
  await check(`${way}: who provides something is found`, async () => {
    const text = `content of ${way}`
    await from.ask(one, 'provide', { text })
    const { peerIds } = await to.ask(other, 'providers', { text })
    require(peerIds[0] === from.peerIds[one], `${peerIds} instead of ${from.peerIds[one]}`)
  })
  await check(`${way}: a value that was put is got`, async () => {
    const key = `/interop/${way}`
    await from.ask(one, 'put', { key, value: way })
    const { value } = await to.ask(other, 'get', { key })
    require(value === way, value)
  })
  await check(`${way}: a name that was published is resolved`, async () => {
    const { name } = await from.ask(other, 'publish', { value: `/ipfs/${CONTENT}` })
    const { value } = await to.ask(one, 'resolve', { name })
    require(value === `/ipfs/${CONTENT}`, value)
    return name
  })
}

await check('./starling find: a peer of js-libp2p', async () => {
  const { code, lines, err } = await command('find', js.peerIds[5], '--bootstrap', starling.addrs[2])
  require(code === 0 && lines[0].peerId === js.peerIds[5] && lines[0].addresses.includes(js.addrs[5]), JSON.stringify(lines) + err)
})
await check('./starling provide and find: by way of js-libp2p', async () => {
  const provided = await command('provide', CONTENT, '--once', '--announce', starling.addrs[0].replace(/\/p2p\/.*/, ''), '--bootstrap', js.addrs[1])
  require(provided.code === 0 && provided.lines[0].holders >= HOSTS, JSON.stringify(provided))
  const { code, lines, err } = await command('find', CONTENT, '--bootstrap', js.addrs[8])
  require(code === 0 && lines[0].event === 'provider', JSON.stringify(lines) + err)
  return `${provided.lines[0].holders} keep it in mind`
})
await check('./starling name publish: resolved by js-libp2p', async () => {
  const { code, lines, err } = await command('name', 'publish', CONTENT, '--bootstrap', js.addrs[1])
  const name = lines[0]?.name
  require(code === 0 && name, err)
  const { value } = await js.ask(6, 'resolve', { name })
  require(value === `/ipfs/${CONTENT}`, value)
})
await check('nobody got a message that it could not read, or would not take', async () => {
  for (const side of [js, starling]) {
    const { problems } = await side.ask(0, 'problems')
    require(Object.keys(problems).length === 0, `${side.kind}: ${JSON.stringify(problems).slice(0, 800)}`)
    require(side.errors.length === 0, `${side.kind}: ${JSON.stringify(side.errors).slice(0, 800)}`)
  }
})
await endAll()
finish()
