// Several js-libp2p hosts in one topic, with the library's own settings: one JSON argument {hosts, mesh, starling}. Commands and reports are
// those of TopicHosts.java. What passes between them and others is counted where js-libp2p itself has understood it.
import { gossipsub } from '@libp2p/gossipsub'
import { multiaddr } from '@multiformats/multiaddr'
import { options, report, serve } from '../js/process.mjs'
import { createTcpHost } from '../js/tcp-host.mjs'

const TOPIC = 'news'

const own = new Set()
const counts = {}
const count = (name, times = 1) => { if (times > 0) counts[name] = (counts[name] ?? 0) + times }
const total = (entries = []) => entries.reduce((sum, entry) => sum + entry.messageIDs.length, 0)

/** Looks on at what a host's gossipsub does with those who are no js-libp2p. */
function watch (pubsub) {
  const unwanted = []
  const around = (name, look) => {
    const inner = pubsub[name].bind(pubsub)
    pubsub[name] = (...args) => {
      const result = inner(...args)
      look(result, ...args)
      return result
    }
  }
  const decode = pubsub.decodeRpc.bind(pubsub)
  pubsub.decodeRpc = bytes => {
    try {
      return decode(bytes)
    } catch (error) {
      count('decodeErrors')
      throw error
    }
  }
  const foreign = id => !own.has(id)
  around('handleIHave', (wanted, from, ihave) => {
    if (!foreign(from)) return
    count('ihave', ihave.length)
    count('asked', total(wanted))
    // Whatever was seen here was named as it is named here.
    for (const { messageIDs } of ihave) {
      count('ihaveKnown', messageIDs.filter(id => pubsub.seenCache.has(pubsub.msgIdToStrFn(id))).length)
    }
  })
  around('handleIWant', (messages, from, iwant) => {
    if (!foreign(from)) return
    count('iwant', iwant.length)
    count('answered', messages.length)
  })
  around('handleGraft', (_, from, graft) => foreign(from) && count('graft', graft.length))
  around('handlePrune', (_, from, prune) => foreign(from) && count('prune', prune.length))
  around('handleIdontwant', (_, from, idontwant) => {
    if (!foreign(from)) return
    count('idontwant', idontwant.length)
    unwanted.push(...idontwant.flatMap(({ messageIDs }) => messageIDs.map(id => pubsub.msgIdToStrFn(id))))
  })
  around('sendRpc', (_, to, { control }) => {
    if (!foreign(to) || control == null) return
    for (const kind of ['ihave', 'iwant', 'graft', 'prune']) count(`${kind}Sent`, control[kind].length)
  })
  around('sendRpcInBatch', (_, to, { control }) => count('idontwantSent', control?.idontwant?.length ? [...to].filter(foreign).length : 0))
  return { unwantedKnown: () => unwanted.filter(id => pubsub.seenCache.has(id)).length }
}

const hosts = []
for (let i = 0; i < options.hosts; i++) {
  const node = await createTcpHost({
    services: {
      pubsub: gossipsub(options.mesh ? { D: options.mesh, Dlo: options.mesh - 2, Dhi: 2 * options.mesh } : {})
    }
  })
  const host = { node, heard: 0, watched: options.quiet ? null : watch(node.services.pubsub) }
  node.services.pubsub.addEventListener('message', () => { host.heard++ })
  node.services.pubsub.subscribe(TOPIC)
  own.add(node.peerId.toString())
  hosts.push(host)
}
report({ report: 'ready', hosts: hosts.map(({ node }) => ({ peerId: node.peerId.toString(), addr: node.getMultiaddrs()[0].toString() })) })

const commands = {
  dial: async ({ node }, { addr }) => { await node.dial(multiaddr(addr)) },
  publish: async ({ node }, { count, bytes }) => {
    for (let i = 0; i < count; i++) await node.services.pubsub.publish(TOPIC, new Uint8Array(bytes).fill(i))
  },
  rejoin: async ({ node }) => {
    node.services.pubsub.unsubscribe(TOPIC)
    node.services.pubsub.subscribe(TOPIC)
  },
  counts: async () => {
    const { user, system } = process.cpuUsage()
    return {
      heard: hosts.map(({ heard }) => heard),
      peers: hosts.map(({ node }) => node.services.pubsub.getSubscribers(TOPIC).length),
      cpuSeconds: (user + system) / 1e6,
      gossip: { ...counts, unwantedKnown: hosts.reduce((sum, { watched }) => sum + (watched?.unwantedKnown() ?? 0), 0) }
    }
  }
}
serve((command, { host = 0, ...parameters }) => commands[command](hosts[host], parameters))
