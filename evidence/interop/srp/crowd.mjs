// More clients than a seed of the reference's size is made for: plain sockets with the reference's own packets.
import dgram from 'node:dgram'
import { createHash, randomBytes } from 'node:crypto'
import { check, require } from '../../lib/checks.mjs'
import { endAll } from '../../lib/children.mjs'
import { poll, sleep } from '../../lib/waiting.mjs'
import { faults, starling } from './network.mjs'
import { prepare } from './reference/prepare.mjs'

const HOST = '127.0.0.1'
/** Above the 256 peers that the reference means to keep; a thousand take half a minute more. */
const CLIENTS = 300
const CLIENTS_MAX = 10_000
const AT_ONCE = 10
/** After so long a seed has asked each client for a sign of life. */
const HEARTBEAT_MS = 20_000
const PATIENCE_MS = 60_000


/** One that knows a seed, answers its pings, and notes what else it gets by type. */
class Client {
  got = []
  #socket = dgram.createSocket('udp4')
  #port
  #packets

  constructor (packets, port) {
    this.id = randomBytes(32).toString('hex')
    this.#packets = packets
    this.#port = port
    this.#socket.on('message', data => this.#heard(data))
  }

  async #say (packet) {
    this.#socket.send(await this.#packets.Packet.encode(packet), this.#port, HOST)
  }

  async #heard (data) {
    const { Packet, PacketPong } = this.#packets
    const packet = Packet.decode(data)
    if (!packet) return
    this.got.push(packet.type)
    if (packet.type !== 1) return
    const { requesterPeerId, pingId } = packet.message
    const message = { cacheSize: 0, uptime: 1, responderPeerId: this.id, requesterPeerId, pingId, natType: 31, isConnection: true }
    await this.#say(new PacketPong({ message }))
  }

  async open () {
    await new Promise((resolve, reject) => {
      this.#socket.once('error', reject)
      this.#socket.bind(0, HOST, resolve)
    })
    const message = { requesterPeerId: this.id, natType: 31, cacheSize: 0, isConnection: true, uptime: 1, timestamp: Date.now() }
    await this.#say(new this.#packets.PacketPing({ message }))
  }

  async join (cluster) {
    const clusterId = createHash('sha256').update(cluster).digest()
    const message = { requesterPeerId: this.id, natType: 31, address: HOST, port: this.#socket.address().port }
    await this.#say(new this.#packets.PacketJoin({ hops: 1, clock: 1, clusterId, subclusterId: clusterId, message }))
  }

  close () {
    this.#socket.close()
  }
}

/** @param text how many clients; 300 where nothing is said */
export async function crowd (text = String(CLIENTS)) {
  const count = Number(text)
  if (!Number.isInteger(count) || count < 1 || count > CLIENTS_MAX) {
    throw new Error(`the number of clients lies in 1…${CLIENTS_MAX}, not "${text}"`)
  }
  const code = prepare('0.6.0-rc.8')
  const packets = { ...await import(code + 'index.js'), ...await import(code + 'packets.js') }
  const seed = starling('crowded-seed', { indexed: true })
  const { port } = await seed.heard('ready')
  const clients = Array.from({ length: count }, () => new Client(packets, port))
  const connected = async () => (await seed.ask('status', {}, 'status')).connected.length
  const named = (name, body) => check(`one starling seed, ${count} clients of the reference: ${name}`, body)
  try {
    await named('all are connected', async () => {
      for (let i = 0; i < count; i += AT_ONCE) {
        await Promise.all(clients.slice(i, i + AT_ONCE).map(client => client.open()))
        // A client does not retransmit, so the next batch waits until the seed has emptied its receive buffer.
        await poll(connected, now => now === Math.min(count, i + AT_ONCE), PATIENCE_MS)
      }
    })
    await named('all are still connected after a heartbeat', async () => {
      await sleep(HEARTBEAT_MS)
      require(await connected() === count, `${await connected()} are`)
    })
    await named('the last one is introduced to others', async () => {
      const last = clients[count - 1]
      await last.join('crowd')
      const introductions = () => last.got.filter(type => type === 3).length
      await poll(introductions, now => now >= Math.min(3, count - 1), PATIENCE_MS)
    })
    await named('nothing unreadable', async () => {
      const found = await faults(seed)
      require(found.length === 0 && seed.errors.length === 0, [...found, ...seed.errors.map(e => e.message)].join('\n      '))
    })
  } finally {
    clients.forEach(client => client.close())
    await endAll()
  }
}
