// Messages of 1 KiB in a mesh of eight: nine hosts in one process, all connected, each publishing in turn; js-libp2p and Starling
// alternate within one run. CPU is that of the whole process.
import os from 'node:os'
import { parseArgs } from 'node:util'
import { endAll } from '../../../lib/children.mjs'
import { poll } from '../../../lib/waiting.mjs'
import { js, starling } from './hosts.mjs'

const { values: args } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, messages: { type: 'string', default: '200' }, warmup: { type: 'string', default: '5' } }
})
const HOSTS = 9
const EACH = Number(args.messages)
const BYTES = 1024
/** js-libp2p takes its own slowness for its neighbours' where more is under way. */
const AT_ONCE = 10

const sides = [js, starling].map(kind => ({ process: kind({ hosts: HOSTS, mesh: HOSTS - 1, quiet: true }), sent: 0, rates: [] }))
for (const { process } of sides) {
  const { all } = await process.ready()
  for (let from = 0; from < HOSTS; from++) {
    for (let to = from + 1; to < HOSTS; to++) await process.call('dial', { host: from, addr: all[to].addr })
  }
  await poll(() => process.call('counts'), ({ peers }) => peers.every(count => count === HOSTS - 1))
}

/** Every host publishes; the messages that were delivered for each second of CPU. */
async function round (side) {
  const before = await side.process.call('counts')
  let after
  for (let left = EACH; left > 0; left -= AT_ONCE) {
    for (let host = 0; host < HOSTS; host++) {
      await side.process.call('publish', { host, count: AT_ONCE, bytes: BYTES }, 120_000)
    }
    side.sent += AT_ONCE * (HOSTS - 1)
    after = await poll(() => side.process.call('counts'), ({ heard }) => heard.every(count => count >= side.sent), 120_000)
  }
  const heard = now => now.heard.reduce((sum, count) => sum + count, 0)
  return (heard(after) - heard(before)) / (after.cpuSeconds - before.cpuSeconds)
}

for (let i = 0; i < Number(args.warmup); i++) for (const side of sides) await round(side)
for (let i = 0; i < Number(args.rounds); i++) for (const side of sides) side.rates.push(await round(side))
const median = numbers => [...numbers].sort((a, b) => a - b)[numbers.length >> 1]
const spread = numbers => `${Math.round(Math.min(...numbers))} to ${Math.round(Math.max(...numbers))}`
console.log(`${os.cpus().length} × ${os.cpus()[0].model}, Node ${process.version}; ${HOSTS} hosts, messages of ${BYTES} bytes, ${args.rounds} rounds of ${HOSTS * EACH}`)
for (const { process, rates } of sides) {
  console.log(`${process.kind.padEnd(9)} ${String(Math.round(median(rates))).padStart(7)} deliveries a CPU-second (${spread(rates)})`)
}
const [theirs, ours] = sides.map(({ rates }) => median(rates))
console.log(`Starling / js-libp2p: ${(ours / theirs).toFixed(1)}`)
await endAll()
