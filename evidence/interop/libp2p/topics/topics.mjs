// Ten hosts of js-libp2p and ten of Starling in one topic, each connected with eight others of both kinds.
import { check, finish, require } from '../../../lib/checks.mjs'
import { endAll } from '../../../lib/children.mjs'
import { poll } from '../../../lib/waiting.mjs'
import { js, starling } from './hosts.mjs'

const EACH = 10
/** js-libp2p thinks ill of more than ten peers with one address. */
const DIALS = [1, 2, 3, 5]

const theirs = js({ hosts: EACH })
const ours = starling({ hosts: EACH })
await Promise.all([theirs.ready(), ours.ready()])
/** In turn, so that neighbours are of both kinds. */
const ring = Array.from({ length: 2 * EACH }, (_, i) => {
  const side = i % 2 ? ours : theirs
  return { side, host: i >> 1, ...side.all[i >> 1] }
})
const counts = async () => ({ theirs: await theirs.call('counts'), ours: await ours.call('counts') })
const heard = ({ theirs, ours }) => [...theirs.heard, ...ours.heard]
const publish = ({ side, host }, count, bytes) => side.call('publish', { host, count, bytes }, 60_000)

await check('10 + 10 hosts in one topic, each with neighbours of both kinds', async () => {
  for (const [i, { side, host }] of ring.entries()) {
    for (const step of DIALS) await side.call('dial', { host, addr: ring[(i + step) % ring.length].addr })
  }
  await poll(counts, ({ theirs, ours }) => [...theirs.peers, ...ours.peers].every(peers => peers >= 2 * DIALS.length))
})

let sent = 0
for (const [name, bytes] of [['short', 100], ['long', 20_000]]) {
  await check(`${name} messages of every host reach all others, each once`, async () => {
    for (const [i, member] of ring.entries()) {
      await publish(member, 5, bytes)
      // js-libp2p takes its own slowness for its neighbours' where more is under way.
      const all = (ring.length * sent + 5 * (i + 1)) * (ring.length - 1)
      await poll(counts, now => heard(now).reduce((sum, count) => sum + count, 0) >= all)
    }
    sent += 5
    const all = await poll(counts, now => heard(now).every(count => count >= sent * (ring.length - 1)))
    require(heard(all).every(count => count === sent * (ring.length - 1)), `not once: ${heard(all)}`)
  })
}

for (const [name, at] of [['js', 0], ['starling', 1]]) {
  await check(`a ${name} host that is in nobody's mesh gets what it missed for the asking`, async () => {
    const { side, host } = ring[at]
    const before = (await side.call('counts')).heard[host]
    await side.call('rejoin', { host })
    // Neither is a neighbour.
    await publish(ring[(at + 10) % ring.length], 5, 100)
    await publish(ring[(at + 9) % ring.length], 5, 100)
    await poll(() => side.call('counts'), ({ heard }) => heard[host] === before + 10)
  })
}

for (const [kind, first, seen] of [['starling', 1, 'iwant'], ['js', 0, 'iwantSent']]) {
  await check(`${kind} hosts ask the other kind, too: which neighbour speaks first is chance`, async () => {
    for (let round = 0; (await counts()).theirs.gossip[seen] === undefined; round++) {
      require(round < 30, 'no IWANT in 30 rounds')
      const at = first + 2 * (round % EACH)
      const { side, host } = ring[at]
      await side.call('rejoin', { host })
      const before = (await side.call('counts')).heard[host]
      await publish(ring[(at + 9) % ring.length], 5, 100)
      await poll(() => side.call('counts'), ({ heard }) => heard[host] === before + 5)
    }
  })
}

await check('IHAVE, IWANT, GRAFT, PRUNE and IDONTWANT are understood on both sides, and nothing else came', async () => {
  const { theirs: { gossip: them }, ours: { gossip: us } } = await counts()
  const all = JSON.stringify({ them, us })
  for (const kind of ['ihave', 'ihaveKnown', 'iwant', 'answered', 'graft', 'prune', 'idontwant', 'unwantedKnown']) {
    require(them[kind] > 0, `js-libp2p has seen no ${kind} of Starling: ${all}`)
  }
  for (const kind of ['ihave', 'iwant', 'graft', 'prune', 'idontwant']) {
    require(them[`${kind}Sent`] > 0 && us[`${kind}-received`] > 0, `Starling has seen no ${kind} of js-libp2p: ${all}`)
  }
  require(us['iwant-answered'] > 0 && us['idontwant-heeded'] > 0, `Starling has understood no ids: ${all}`)
  require(them.unwantedKnown === them.idontwant, `js-libp2p does not know what Starling calls a message: ${all}`)
  for (const wrong of ['malformed', 'too-many', 'too-long', 'bad-signature', 'unsigned', 'promise-broken', 'asked-too-often']) {
    require(!us[wrong], `${wrong}: ${all}`)
  }
  require(!them.decodeErrors, `js-libp2p could not decode: ${all}`)
  require(!theirs.errors.length && !ours.errors.length, JSON.stringify([...theirs.errors, ...ours.errors]).slice(0, 2000))
  return all
})
await endAll()
finish()
