// Measures each row in a new pair of processes, and prints a Markdown table. Started by ./run.
//
// The processes take these commands as JSON lines:
//   serve                        → {address}
//   connect {address}
//   measure {callers, seconds}   → {requests, seconds, medianUs, p99Us}
//   usage                        → {cpuUs, allocatedBytes} of the whole process so far; only a JVM counts its allocations
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { certificate } from '../../interop/libp2p/certificate.mjs'
import { Host } from '../../interop/libp2p/peers.mjs'
import { endAll } from '../../lib/children.mjs'
import { driver } from '../../lib/java.mjs'

const SECONDS = 4
const CALLERS = 32
const LISTEN = { tcp: '/ip4/127.0.0.1/tcp/0', quic: '/ip4/127.0.0.1/udp/0/quic-v1' }
const [warmUpSeconds, ...selected] = process.argv.slice(2)

const java = options => driver('dev.starling.requests.EchoMain', options, process.env.JAVA_OPTIONS?.match(/\S+/g) ?? [])
const node = module => [process.execPath, [join(import.meta.dirname, 'echo-main.mjs'), JSON.stringify({ module })]]

const rows = new Map([
  ['iroh', node('./iroh.mjs')],
  ['js-libp2p', node('../../interop/libp2p/js/echo.mjs')],
  ['grpc-java', java({ kind: 'grpc', pem: certificate(), trusted: process.env.NODE_EXTRA_CA_CERTS })],
  ...Object.entries(LISTEN).flatMap(([transport, listen]) =>
    ['stream', 'rpc', 'http', 'topic'].map(kind => [`${transport}-${kind}`, java({ kind, listen })]))
])

async function phase (server, client, callers, seconds) {
  const usage = () => Promise.all([server.call('usage'), client.call('usage')])
  const before = await usage()
  const result = await client.call('measure', { callers, seconds }, 1000 * (seconds + 30))
  const after = await usage()
  const perRequest = field => after.reduce((sum, end, i) => sum + end[field] - before[i][field], 0) / result.requests
  return { ...result, rate: result.requests / result.seconds, cpuUs: perRequest('cpuUs'), allocatedKb: perRequest('allocatedBytes') / 1000 }
}

async function measure (name) {
  const [server, client] = ['server', 'client'].map(role => new Host(name, role, ...rows.get(name)))
  const { address } = await server.call('serve')
  await client.call('connect', { address })
  // The first request is not measured, because gRPC connects only then.
  await phase(server, client, 1, 0)
  const cold = await phase(server, client, 1, SECONDS)
  await phase(server, client, CALLERS, Number(warmUpSeconds))
  await phase(server, client, 1, SECONDS)
  return [cold, await phase(server, client, 1, SECONDS), await phase(server, client, CALLERS, SECONDS)]
}

const whole = number => Number.isNaN(number) ? '' : Math.round(number).toLocaleString('en-US')
const cells = ({ rate, medianUs, p99Us, cpuUs }) => [whole(rate), `${whole(medianUs)} / ${whole(p99Us)}`, whole(cpuUs)]
const print = (...columns) => console.log(`| ${columns.join(' | ')} |`)

const unknown = selected.find(name => !rows.has(name))
if (unknown !== undefined) {
  console.error(`There is no row "${unknown}". Use one of: ${[...rows.keys()].join(', ')}.`)
  process.exit(2)
}
print('row', 'cold, per s', 'warm, per s', 'median / 99 %, µs', 'CPU, µs', `${CALLERS} callers, per s`, 'median / 99 %, µs', 'CPU, µs', 'heap, KB')
console.log('|---' + '|--:'.repeat(8) + '|')
for (const name of selected.length > 0 ? selected : rows.keys()) {
  try {
    const [cold, one, many] = await measure(name)
    print(name, whole(cold.rate), ...cells(one), ...cells(many), whole(many.allocatedKb))
  } catch (error) {
    print(name, `FAILED: ${error.message}`)
    process.exitCode = 1
  }
  await endAll()
}
console.log(`\nload: ${loadavg().map(load => load.toFixed(2)).join(' ')}`)
