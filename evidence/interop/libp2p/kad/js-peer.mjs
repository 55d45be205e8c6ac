// Some js-libp2p hosts that serve Kademlia on loopback. One JSON argument: {hosts, bootstrap}. Commands and reports are JSON lines as in
// ../js-peer.mjs; each command names its host by `host`.
import { createHash } from 'node:crypto'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { kadDHT, passthroughMapper } from '@libp2p/kad-dht'
import { defaultLogger } from '@libp2p/logger'
import { peerIdFromCID, peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { createIPNSRecord, marshalIPNSRecord, multihashToIPNSRoutingKey, unmarshalIPNSRecord } from 'ipns'
import { ipnsSelector } from 'ipns/selector'
import { ipnsValidator } from 'ipns/validator'
import { base36 } from 'multiformats/bases/base36'
import { CID } from 'multiformats/cid'
import { create } from 'multiformats/hashes/digest'
import { options, report, serve } from '../js/process.mjs'
import { createTcpHost } from '../js/tcp-host.mjs'

const SHA2_256 = 0x12
const RAW = 0x55
const HOUR_MS = 3_600_000

/** What the library only tells its log: messages that it could not read or would not take. */
const problems = []
const UNREADABLE = /decod|protobuf|varint|wire type|unmarshal|Invalid(Message|Parameters|Data|Digest|Cid)|malformed/i

function logger () {
  const plain = defaultLogger()
  return {
    forComponent (name) {
      const log = plain.forComponent(name)
      const error = (text, ...values) => {
        const all = [text, ...values.map(value => value instanceof Error ? `${value.name}: ${value.message}` : '')].join(' ')
        if (name.includes('dht') && UNREADABLE.test(all)) problems.push(`${name}: ${all}`)
      }
      return Object.assign((...values) => log(...values), log, { error, newScope: scope => this.forComponent(`${name}:${scope}`) })
    }
  }
}

async function open () {
  const privateKey = await generateKeyPair('Ed25519')
  const node = await createTcpHost({
    privateKey,
    logger: logger(),
    connectionManager: { inboundConnectionThreshold: 1000 },
    services: {
      dht: kadDHT({
        protocol: '/ipfs/kad/1.0.0',
        clientMode: false,
        peerInfoMapper: passthroughMapper,
        validators: { ipns: ipnsValidator, interop: async () => {} },
        selectors: { ipns: ipnsSelector, interop: () => 0 }
      })
    }
  })
  await Promise.all((options.bootstrap ?? []).map(addr => node.dial(multiaddr(addr))))
  return { node, privateKey }
}

const hosts = []
for (let i = 0; i < options.hosts; i++) {
  hosts.push(await open())
  if (i === 0) options.bootstrap = [...options.bootstrap ?? [], hosts[0].node.getMultiaddrs()[0].toString()]
}

const text = value => new TextEncoder().encode(value)
const cid = content => CID.createV1(RAW, create(SHA2_256, createHash('sha256').update(content).digest()))
const signal = () => AbortSignal.timeout(60_000)

const commands = {
  async members ({ node }) {
    return { known: node.services.dht.routingTable.size }
  },
  async findPeer ({ node }, { peer }) {
    const { multiaddrs } = await node.peerRouting.findPeer(peerIdFromString(peer), { signal: signal(), useCache: false })
    return { addrs: multiaddrs.map(String) }
  },
  async provide ({ node }, { text: content }) {
    await node.contentRouting.provide(cid(content), { signal: signal() })
    return {}
  },
  async providers ({ node }, { text: content }) {
    for await (const provider of node.contentRouting.findProviders(cid(content), { signal: signal() })) {
      return { peerIds: [provider.id.toString()] }
    }
    return { peerIds: [] }
  },
  async put ({ node }, { key, value }) {
    await node.contentRouting.put(text(key), text(value), { signal: signal() })
    return {}
  },
  async get ({ node }, { key }) {
    return { value: new TextDecoder().decode(await node.contentRouting.get(text(key), { signal: signal() })) }
  },
  async publish ({ node, privateKey }, { value }) {
    const record = await createIPNSRecord(privateKey, value, 1n, HOUR_MS)
    await node.contentRouting.put(multihashToIPNSRoutingKey(node.peerId.toMultihash()), marshalIPNSRecord(record), { signal: signal() })
    return { name: `/ipns/${node.peerId.toCID().toString(base36)}` }
  },
  async resolve ({ node }, { name }) {
    const peer = peerIdFromCID(CID.parse(name.replace('/ipns/', ''), base36))
    const record = await node.contentRouting.get(multihashToIPNSRoutingKey(peer.toMultihash()), { signal: signal() })
    return { value: unmarshalIPNSRecord(record).value }
  },
  async problems () {
    return { problems }
  }
}

report({
  report: 'ready',
  peerIds: hosts.map(({ node }) => node.peerId.toString()),
  addrs: hosts.map(({ node }) => node.getMultiaddrs()[0].toString())
})
serve((command, { host = 0, ...parameters }) => commands[command](hosts[host], parameters))
