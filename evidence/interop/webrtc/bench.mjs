// The measurements of `bench`. Both implementations serve the same Chromium, and their rounds alternate.
import { readFileSync } from 'node:fs'
import { check, finish, require } from '../../lib/checks.mjs'
import { channelsHost, closeAll, connect, describe, nodeHost, testPage, withLoss } from './tools.mjs'

const [megabytes = 128, rounds = 5, lossy = 20, connections = 1000] = process.argv.slice(2).map(Number)
const BYTES = megabytes * 2 ** 20
const WARM_UP_ROUNDS = 2
const JVM = ['-Xmx256m', '-Xms32m', '-XX:+UseSerialGC']
const TICK_MS = 10
const RSS_MEGABYTES_MAX = 512
const starters = {
  Starling: () => channelsHost('star', {}, JVM),
  libdatachannel: () => nodeHost('star', 'datachannel-host.mjs')
}
const names = Object.keys(starters)

const median = values => values.toSorted((a, b) => a - b)[values.length >> 1]
const row = (title, value) => console.log(title.padEnd(50) + names.map(name => String(value(name)).padStart(16)).join(''))
const rssMegabytes = peer => Math.round(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${peer.pid}/status`, 'utf8'))[1] * 1024 / 1e6)

function cpuMs (peer) {
  const fields = readFileSync(`/proc/${peer.pid}/stat`, 'utf8').split(') ')[1].split(' ')
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS
}

async function each (measure) {
  const results = {}
  for (const name of names) results[name] = await measure(name)
  return results
}

/** Runs a measurement as a check, unless --only leaves it out. */
async function rows (id, name, measure) {
  if (process.env.ROWS.split(',').includes(id)) await check(name, measure, { printPass: false })
}

const page = await testPage('web')
const peers = await each(name => starters[name]())
row('', name => name)

await rows('bulk', 'all bytes of the bulk transfers arrive', async () => {
  for (const upload of [true, false]) {
    const samples = []
    for (let round = 0; round < WARM_UP_ROUNDS + rounds; round++) {
      samples.push(await each(async name => {
        const id = await connect(page, peers[name])
        const before = cpuMs(peers[name])
        const ms = await page.call('bulk', { id, bytes: BYTES, upload })
        const cpu = cpuMs(peers[name]) - before
        await page.call('hangUp', { id })
        return { speed: BYTES / 1000 / ms, cpu: cpu / (BYTES / 1e6) }
      }))
    }
    const direction = upload ? 'from Chromium' : 'to Chromium'
    const figure = field => name => median(samples.slice(WARM_UP_ROUNDS).map(sample => sample[name][field])).toFixed(1)
    row(`${direction}, MB/s (median of ${rounds} × ${megabytes} MiB)`, figure('speed'))
    row(`${direction}, CPU ms per MB`, figure('cpu'))
  }
})

await rows('loss', "all of Starling's connections survive 20 % loss", async () => {
  const times = await withLoss('star', 20, () => each(async name => {
    const succeeded = []
    for (let i = 0; i < lossy; i++) {
      const start = performance.now()
      const id = await connect(page, peers[name])
      await page.call('echo', { id, count: 4, bytes: 4000 }).then(() => succeeded.push(performance.now() - start), error => console.error(`${name}: ${error.message}`))
      await page.call('hangUp', { id })
    }
    return succeeded
  }))
  row('connections with a right echo at 20 % loss', name => `${times[name].length} of ${lossy}`)
  row('their time to connect, echo and close, median s', name => (median(times[name]) / 1000).toFixed(1))
  require(times.Starling.length === lossy, `${lossy - times.Starling.length} failed`)
})

await rows('memory', 'all connections stay open within the memory limit', async () => {
  const memory = await each(async name => {
    await peers[name].quit()
    const [server, client] = await Promise.all([starters[name](), channelsHost('other', {}, JVM)])
    const ids = []
    while (ids.length < connections) {
      const { id, sdp } = await describe(client, 'offer')
      client.tell('accept', { id, sdp: (await describe(server, 'answer', { sdp }, id)).sdp })
      await client.ask('probe', { id, text: 'hello' }, 'probed')
      ids.push(id)
    }
    const rss = rssMegabytes(server)
    for (const id of ids) require((await client.ask('status', { id }, 'status')).open, `connection ${id} to ${name} has ended`)
    await Promise.all([server.kill(), client.kill()])
    return rss
  })
  row(`RSS with ${connections} open connections, MB`, name => memory[name])
  require(connections > 1000 || memory.Starling <= RSS_MEGABYTES_MAX, `Starling needs more than ${RSS_MEGABYTES_MAX} MB`)
})

await closeAll()
finish()
