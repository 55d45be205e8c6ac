// A device with one Hypercore, in its default storage, with encrypted blocks and its Noise stream. It takes the commands of devices.mjs.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createReadStream, createWriteStream } from 'node:fs'
import { connect, createServer } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import Hyperblobs from 'hyperblobs'
import Hypercore from 'hypercore'
import { serve } from '../../interop/libp2p/js/process.mjs'

const CHANGE_BYTES = 50
/** Like a burst of changes in a space, a batch has one signature. */
const BATCH = 1000

/** The keys of each folder, which an application would store. */
const keys = new Map()
const sockets = new Set()
let folder, core, server, delaysUs, arrived

const change = () => Buffer.from(String(process.hrtime.bigint()).padStart(CHANGE_BYTES, '0'))

async function load () {
  const { key, secret } = keys.get(folder)
  // On TCP, the default of 48 requests at a time is slower.
  core = new Hypercore(folder, key, { encryption: { key: Buffer.from(secret, 'hex') }, inflightRange: [512, 512] })
  await core.ready()
}

function replicate (socket, initiator) {
  const stream = core.replicate(initiator)
  sockets.add(socket.setNoDelay().on('close', () => sockets.delete(socket)))
  socket.on('error', () => stream.destroy()).pipe(stream).on('error', () => socket.destroy()).pipe(socket)
}

async function sync ({ port }) {
  const [start, found] = [core.contiguousLength, once(core, 'peer-add')]
  replicate(connect(port, '127.0.0.1'), true)
  await found
  await core.update({ wait: true })
  if (start < core.length) await core.download({ start, end: core.length }).done()
}

const commands = {
  async open (options) {
    folder = options.folder
    if (keys.has(folder)) await load()
    if (!options.serving) return {}
    server = createServer(socket => replicate(socket, false)).listen(0, '127.0.0.1')
    await once(server, 'listening')
    return { port: server.address().port }
  },
  async create () {
    keys.set(folder, { secret: randomBytes(32).toString('hex') })
    await load()
  },
  async close () {
    server?.close()
    sockets.forEach(socket => socket.destroy())
    await core.close()
  },
  invite: () => ({ invitation: { ...keys.get(folder), key: core.key.toString('hex') } }),
  async join ({ invitation, port }) {
    keys.set(folder, invitation)
    await load()
    await sync({ port })
  },
  sync,
  async write ({ changes, pauseMs }) {
    for (let left = changes; left > 0;) {
      const batch = Array.from({ length: pauseMs ? 1 : Math.min(BATCH, left) }, change)
      await Promise.all([core.append(batch), pauseMs && sleep(pauseMs)])
      left -= batch.length
    }
  },
  async read () {
    let changes = 0
    for (let first = 0; first < core.length; first += BATCH) {
      const blocks = await Promise.all(Array.from({ length: Math.min(BATCH, core.length - first) }, (_, i) => core.get(first + i, { wait: false })))
      changes += blocks.filter(block => /^\d{50}$/.test(block)).length
    }
    return { changes }
  },
  watch () {
    delaysUs = []
    core.download({ start: core.length, end: -1 })
    core.createReadStream({ start: core.length, live: true }).on('error', () => {}).on('data', block => {
      delaysUs.push(Number(process.hrtime.bigint() - BigInt(String(block))) / 1000)
      arrived?.()
    })
  },
  async delays ({ changes }) {
    while (delaysUs.length < changes) await new Promise(resolve => { arrived = resolve })
    const sorted = Float64Array.from(delaysUs.splice(0)).sort()
    const quantile = fraction => sorted[Math.ceil(fraction * sorted.length) - 1]
    return { medianUs: quantile(0.5), p99Us: quantile(0.99) }
  },
  async addFile ({ path }) {
    const out = new Hyperblobs(core).createWriteStream()
    await pipeline(createReadStream(path), out)
    return { reference: out.id }
  },
  async fetchFile ({ reference }) {
    await core.download({ start: reference.blockOffset, length: reference.blockLength }).done()
  },
  saveFile: ({ reference, path }) => pipeline(new Hyperblobs(core).createReadStream(reference, { wait: false }), createWriteStream(path)),
  usage: () => ({ cpuUs: process.cpuUsage().user + process.cpuUsage().system })
}
serve((command, parameters) => commands[command](parameters))
