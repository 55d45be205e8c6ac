// Starling beside the unmodified public reference, live on loopback, in both roles. Started by ./run.
import { check, finish, require } from '../../lib/checks.mjs'
import { endAll } from '../../lib/children.mjs'
import { crowd } from './crowd.mjs'
import { faults, reference, seeds, starling } from './network.mjs'
import { prepare } from './reference/prepare.mjs'

const CLUSTER = 'interop'
const SECRET = 'nothing to hide'
const KEEPALIVE_MS = 4_000
const LARGE = 100_000
/** How often a question is asked before its answer must come. */
const QUESTIONS = 6
const CURRENT = '0.6.0-rc.8'
const OLDER = '0.5.4'

const idOf = async child => (await child.heard('ready')).peerId

/**
 * Starts two peers and waits until they know their NAT type. The reference gives a seed only a second to answer its first probe, and
 * does not repeat it, so no JVM should be starting at that time.
 */
async function startTwo (start) {
  const peers = [1, 2].map(start)
  for (const peer of peers) peer.id = await idOf(peer)
  return peers
}

/** Everything that two reference peers and two Starling peers can do with each other, over the given seeds. */
async function current (title, startSeeds, seedOptions) {
  const { children, known } = await seeds(startSeeds, title, seedOptions)
  const common = { cluster: CLUSTER, secret: SECRET, keepalive: KEEPALIVE_MS, seeds: known }
  const ours = await startTwo(number => starling(`starling-${number}`, common))
  const theirs = await startTwo(number => reference(`reference-${number}`, { ...common, version: CURRENT }))
  const peers = [...theirs, ...ours]
  const everybody = [...children, ...peers]
  const named = (name, body) => check(`${title}: ${name}`, body)

  await named('NAT type of all peers', async () => {
    const types = await Promise.all(peers.map(async peer => (await peer.heard('ready')).natType))
    require(types.every(type => type === 31), `found ${types}, not 31`)
  })
  await named('JOIN and INTRO: each side reports each peer of the other as connected and as a member', async () => {
    for (const [one, other] of pairs(ours, theirs)) {
      await one.heard('connection', report => report.peerId === other.id)
      await one.heard('join', report => report.peerId === other.id)
    }
  })
  for (const [from, to] of [[ours, theirs], [theirs, ours]]) await exchange(named, from, to)
  await lateJoiners(named, common, everybody)
  await named('nothing unreadable on either side', async () => wellBehaved(everybody))
  await endAll()
}

/** Every one of ours with every one of theirs, both ways. */
function pairs (ours, theirs) {
  return ours.flatMap(one => theirs.flatMap(other => [[one, other], [other, one]]))
}

/** Starling names the signer of a valid partial signature, which only the reference calls verified. */
const signed = (peer, report) => peer.kind === 'starling' ? report.signer !== '' && !report.verified : report.verified

/** One message of each kind from the first peer of one side to the other side. */
async function exchange (named, [from, second], to) {
  const way = `${from.kind} → ${to[0].kind}`
  await named(`single publish, ${way}`, async () => {
    const text = `hello from ${from.name} to everybody`
    await from.ask('emit', { event: 'message', text }, 'emitted')
    for (const peer of [...to, second]) {
      const got = await peer.heard('event', report => report.text === text)
      require(got.event === 'message' && signed(peer, got), `${peer.name}: ${JSON.stringify(got)}`)
    }
  })
  await named(`publish of ${LARGE} bytes in fragments, ${way}`, async () => {
    const since = performance.now()
    const sent = await from.ask('emit', { size: LARGE + from.name.length + to.length }, 'emitted', 60_000)
    for (const peer of to) await peer.heard('event', report => report.sha256 === sent.sha256, 120_000)
    return `${Math.round(performance.now() - since)} ms to both, sha256 ${sent.sha256.slice(0, 8)}…`
  })
  await named(`STREAM, ${way}`, async () => {
    for (const peer of to) {
      const text = `only for ${peer.name}`
      const sent = await from.ask('stream', { to: peer.id, event: 'message', text }, 'streamed')
      require(sent.ok, `not sent: ${JSON.stringify(sent)}`)
      const got = await peer.heard('stream', report => report.text === text)
      require(got.from === from.id, `from ${got.from}, not ${from.id}`)
    }
  })
  await named(`STREAM of 3000 bytes in fragments, ${way}`, async () => {
    const sent = await from.ask('stream', { to: to[0].id, event: 'message', text: 'x'.repeat(3000) }, 'streamed')
    require(sent.ok, `not sent: ${JSON.stringify(sent)}`)
    await to[0].heard('stream', report => report.size === 3000)
  })
  await named(`QUERY and answer, asked by ${from.kind}, answered by ${to[0].kind}`, async () => {
    const text = `the answer of ${to[0].name}`
    await to[0].ask('answer', { on: true, text }, 'answering')
    // A reference peer that an answer passes multicasts it to a few peers at random in place of the one that asked
    // (docs/protocol/srp.md): an answer may get lost that way, so a user asks again.
    for (let attempt = 1; ; attempt++) {
      const question = { question: `of ${from.name}, attempt ${attempt}`, number: 42 }
      from.tell('query', { message: question })
      const heard = await to[0].heard('query', report => report.message.question === question.question)
      require(heard.message.number === 42, `the question arrived as ${JSON.stringify(heard.message)}`)
      const answer = from.heard('answer', report => report.text === text, attempt < QUESTIONS ? 5_000 : 60_000)
      if (attempt === QUESTIONS || await answer.then(() => true, () => false)) {
        await answer
        await to[0].ask('answer', { on: false }, 'answering')
        return attempt > 1 ? `asked ${attempt} times` : undefined
      }
    }
  })
}

/**
 * One of either side publishes and is gone before a peer of the other side arrives, which has to get the message from the
 * caches of others by comparing summaries.
 */
async function lateJoiners (named, common, everybody) {
  const start = { starling, reference: (name, options) => reference(name, { ...options, version: CURRENT }) }
  for (const [gone, late] of [['reference', 'starling'], ['starling', 'reference']]) {
    await named(`SYNC: a late ${late} peer gets what a ${gone} peer published and left`, async () => {
      const text = `published by ${gone} before ${late} came`
      const publisher = start[gone](`${gone}-leaving`, common)
      await publisher.heard('ready')
      const holders = everybody.filter(peer => peer.kind === gone && !peer.name.includes('seed'))
      publisher.id = await idOf(publisher)
      await holders[0].heard('join', report => report.peerId === publisher.id)
      const large = 5000 + everybody.length
      await publisher.ask('emit', { event: 'message', text }, 'emitted')
      const { sha256, packetId } = await publisher.ask('emit', { event: 'message', size: large }, 'emitted')
      // A reference peer must not take an answer for a part of the large message; it has no such command itself.
      if (gone === 'starling') await publisher.ask('emit', { event: 'message', text: 'an answer', after: packetId }, 'emitted')
      for (const peer of holders) {
        await peer.heard('event', report => report.text === text)
        await peer.heard('event', report => report.sha256 === sha256)
      }
      await publisher.quit() // The process has ended, so the late peer can get the messages only from caches.
      const comer = start[late](`${late}-late`, common)
      everybody.push(comer)
      const got = await comer.heard('event', report => report.text === text, 90_000)
      await comer.heard('event', report => report.sha256 === sha256, 90_000)
      require(signed(comer, got), 'the signature does not hold')
      require(await compared(comer), 'it came without a comparison of summaries')
      require(publisher.errors.length === 0, JSON.stringify(publisher.errors).slice(0, 1000))
    })
  }
}

/** Whether a peer has compared its cache with somebody's. */
async function compared (peer) {
  if (peer.kind === 'reference') return peer.reports.some(({ report }) => report === 'sync-start' || report === 'sync')
  const { counters } = await peer.ask('status', {}, 'status')
  return (counters['srp.out.sync'] ?? 0) > 0 || (counters['srp.in.sync'] ?? 0) > 0
}

/** No exception, rejection or unreadable datagram in the reference; none of the counters of garbage in ours. */
async function wellBehaved (everybody) {
  const found = []
  for (const child of everybody) {
    found.push(...child.errors.map(error => `${child.name}: ${JSON.stringify(error).slice(0, 600)}`))
    found.push(...await faults(child))
  }
  require(found.length === 0, found.slice(0, 5).join('\n      '))
  return `${everybody.length} peers`
}

/**
 * A reference peer that composes a message writes its time stamp into the head that it keeps, and sends that on under the
 * old id. Here nobody but such peers holds the message; the seeds have no room for it.
 */
async function changedHeads () {
  const { children, known } = await seeds(starling, 'small', { cacheBytes: 1 })
  const common = { cluster: CLUSTER, secret: SECRET, keepalive: KEEPALIVE_MS, seeds: known }
  const theirs = await startTwo(number => reference(`reference-${number}`, { ...common, version: CURRENT }))
  await check('fragments that only reference peers hold, with the head changed by them, reach a late starling peer', async () => {
    await theirs[0].heard('join', report => report.peerId === theirs[1].id)
    await theirs[1].heard('join', report => report.peerId === theirs[0].id)
    const { sha256 } = await theirs[0].ask('emit', { event: 'message', size: 5000 }, 'emitted')
    await theirs[1].heard('event', report => report.sha256 === sha256)
    const late = starling('starling-late', common)
    require(signed(late, await late.heard('event', report => report.sha256 === sha256)), 'the signature does not hold')
    for (const seed of children) {
      // A seed without room logs that limit in two lines, of which the first names the logger.
      const at = seed.errors.findIndex(error => /SrpConfig\.Limits\.cacheBytes/.test(error.message))
      if (at > 0) seed.errors.splice(at - 1, 2)
    }
    return wellBehaved([...children, ...theirs, late])
  })
  await endAll()
}

/** The older version publishes and reads in the same frame. */
async function older () {
  const { children, known } = await seeds(starling, 'older')
  const common = { cluster: CLUSTER, secret: SECRET, keepalive: KEEPALIVE_MS, seeds: known }
  const ours = await startTwo(number => starling(`starling-${number}`, common))
  const theirs = await startTwo(number => reference(`older-${number}`, { ...common, version: OLDER }))
  const everybody = [...children, ...theirs, ...ours]
  const named = (name, body) => check(`version ${OLDER}: ${name}`, body)
  await named('NAT type and connections', async () => {
    for (const peer of theirs) require((await peer.heard('ready')).natType === 31, `${peer.name} is not unrestricted`)
    for (const [one, other] of pairs(ours, theirs)) await one.heard('connection', report => report.peerId === other.id)
  })
  for (const [[from], to] of [[ours, theirs], [theirs, ours]]) {
    for (const message of [{ text: `hello from ${from.name}` }, { size: 5000 + from.name.length }]) {
      await named(`publish of ${message.size ?? message.text.length} bytes, ${from.kind} → ${to[0].kind}`, async () => {
        const sent = await from.ask('emit', { event: 'message', ...message }, 'emitted')
        for (const peer of to) await peer.heard('event', report => report.sha256 === sent.sha256)
      })
    }
  }
  await named('nothing unreadable on either side', async () => wellBehaved(everybody))
  await endAll()
}

prepare(CURRENT)
prepare(OLDER)
const only = process.argv[2]
for (const [name, scenario] of [
  ['starling-seeds', () => current('starling seeds', starling, {})],
  ['reference-seeds', () => current('reference seeds', reference, { version: CURRENT, keepalive: KEEPALIVE_MS })],
  ['changed-heads', changedHeads],
  ['older', older],
  ['crowd', () => crowd(process.argv[3])]
]) {
  if (only && only !== name) continue
  try {
    await scenario()
  } catch (error) {
    await check(`${name}: the scenario ran to its end`, async () => { throw error })
  } finally {
    await endAll()
  }
}
finish()
