// One end of a row in Node.js. It takes the commands that run.mjs describes, and its option `module` exports `serve` and `connect`.
import { randomBytes } from 'node:crypto'
import { options, serve } from '../../interop/libp2p/js/process.mjs'

const REQUEST_BYTES = 100
const echo = await import(options.module)
let client

async function measure ({ callers, seconds }) {
  const beganMs = performance.now()
  const timesMs = []
  await Promise.all(Array.from({ length: callers }, async () => {
    const request = randomBytes(REQUEST_BYTES)
    do {
      const sentMs = performance.now()
      if (!request.equals(await client(request))) throw new Error('a response differs from its request')
      timesMs.push(performance.now() - sentMs)
    } while (performance.now() - beganMs < 1000 * seconds)
  }))
  const elapsedMs = performance.now() - beganMs
  const sorted = Float64Array.from(timesMs).sort()
  const quantileUs = fraction => 1000 * sorted[Math.ceil(fraction * sorted.length) - 1]
  return { requests: sorted.length, seconds: elapsedMs / 1000, medianUs: quantileUs(0.5), p99Us: quantileUs(0.99) }
}

const commands = {
  serve: async () => ({ address: await echo.serve() }),
  connect: async ({ address }) => { client = await echo.connect(address) },
  measure,
  usage: () => ({ cpuUs: process.cpuUsage().user + process.cpuUsage().system })
}
serve((command, parameters) => commands[command](parameters))
