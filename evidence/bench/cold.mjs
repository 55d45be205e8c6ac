// Processes that have just been started, in turns: the launcher with short commands, the first gibibytes of Starling and of
// js-libp2p. Started by ./cold.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import os from 'node:os'
import { parseArgs } from 'node:util'
import { Child, endAll } from '../lib/children.mjs'
import { launcher } from '../lib/starling.mjs'
import { js } from '../interop/libp2p/peers.mjs'

const { values: args } = parseArgs({
  options: {
    repetitions: { type: 'string', default: '5' },
    runs: { type: 'string', default: '8' }, // gibibytes that one process of Starling sends
    'no-js': { type: 'boolean', default: false }
  }
})
const REPETITIONS = Number(args.repetitions)
const RUNS = Math.max(2, Number(args.runs))
const GIB = 2 ** 30
const JS_RUNS = 2
const SECURITIES = ['tls', 'noise'] // what 'starling perf' prefers, and what most others use
const LONG_MS = 300_000
const STARTS = 3 // short commands are run more often, since they vary more
const STAT_UTIME = 11 // fields of /proc/PID/stat behind the command's name: utime, stime
const CLOCK_TICKS = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }))

/** Each figure's samples, by its name. */
const samples = new Map()
const sample = (name, unit, value) => {
  if (!samples.has(name)) samples.set(name, { unit, values: [] })
  samples.get(name).values.push(value)
}

/** One start to its end, by the clock and in CPU time, the launcher's included. */
function start (name, ...command) {
  const { status, stderr } = spawnSync(
    'bash', ['-c', 'TIMEFORMAT="%R %U %S"; time "$@" >/dev/null 2>&1', 'cold', launcher, ...command],
    { encoding: 'utf8', timeout: LONG_MS, env: { ...process.env, LC_ALL: 'C.UTF-8' } })
  if (status !== 0) throw new Error(`starling ${command.join(' ')} ended with ${status}`)
  const [clock, user, system] = stderr.trim().split(/\s+/).map(Number)
  sample(name, 'ms', clock * 1000)
  sample('… CPU of ' + name, 'ms', (user + system) * 1000)
}

/** Seconds of CPU that processes have used; NaN where there is no /proc. */
function cpuSeconds (...children) {
  return children.reduce((sum, { pid }) => {
    if (!existsSync(`/proc/${pid}/stat`)) return NaN
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    return sum + (Number(fields[STAT_UTIME]) + Number(fields[STAT_UTIME + 1])) / CLOCK_TICKS
  }, 0)
}

const ordinal = run => ['first', 'second', 'third'][run - 1] ?? `${run}th`

/** Takes down a gibibyte; `used` is the CPU time of both processes since the one before, or since they were started. */
function gibibyte (kind, run, seconds, used) {
  if (run > 2 && run !== RUNS) return
  sample(`${kind}, ${ordinal(run)} GiB`, 'MB/s', GIB / 1e6 / seconds)
  if (!Number.isNaN(used)) sample(`… CPU of both sides, ${kind}, ${ordinal(run)} GiB`, 's', used)
}

async function starlingHost () {
  const host = new Child('starling host', launcher, ['host', '--perf', '--json'])
  const { addrs } = await host.heard('listening', () => true, LONG_MS)
  return { host, address: addrs[0] }
}

async function starlingBulk (security) {
  const { host, address } = await starlingHost()
  const client = new Child('starling perf', launcher,
    ['perf', address, '--upload', '1GiB', '--download', '0', '--runs', String(RUNS), '--security', security, '--json'])
  let before = 0
  const rates = []
  for (let run = 1; run <= RUNS; run++) {
    const { uploadSeconds } = await client.heard('perf', event => event.run === run, LONG_MS)
    const now = cpuSeconds(client, host)
    gibibyte(`Starling, ${security}`, run, uploadSeconds, now - before)
    before = now
    rates.push(1 / uploadSeconds)
  }
  sample(`Starling, ${security}, speed of the first GiB over the ${ordinal(RUNS)}`, '', rates[0] / rates.at(-1))
  await client.exited
  await host.terminate()
}

async function jsBulk (security) {
  const quiet = { security: [security], quiet: true, identify: false }
  const [client, server] = [js('client', quiet), js('server', { ...quiet, listen: ['/ip4/127.0.0.1/tcp/0'] })]
  await Promise.all([client.ready(), server.ready()])
  await client.call('dial', { addr: server.address('tcp') })
  let before = 0
  for (let run = 1; run <= JS_RUNS; run++) {
    const { seconds } = await client.call('perf', { peer: server.peerId, upload: GIB, download: 0 }, LONG_MS)
    const now = cpuSeconds(client, server)
    gibibyte(`js-libp2p, ${security}`, run, seconds, now - before)
    before = now
  }
  await Promise.all([client.quit(), server.quit()])
}

function about () {
  const version = execFileSync(launcher, ['--version'], { encoding: 'utf8' }).split('\n')
  const load = os.loadavg().map(value => value.toFixed(1)).join(' ')
  return [
    `${os.cpus().length} × ${os.cpus()[0].model}`, `${Math.round(os.totalmem() / GIB)} GiB`, `${os.type()} ${os.release()}`,
    version[1], version[0], ...(args['no-js'] ? [] : [`js on Node ${process.version}`]), `load ${load}`, new Date().toISOString()
  ].join(' · ')
}

function table () {
  const text = value => value >= 100 ? value.toFixed(0) : value.toPrecision(2)
  const rows = [['', 'least', 'median', 'most', '']]
  for (const [name, { unit, values }] of samples) {
    const sorted = values.toSorted((one, other) => one - other)
    rows.push([name, text(sorted[0]), text(sorted[Math.floor(sorted.length / 2)]), text(sorted.at(-1)), unit])
  }
  const widths = rows[0].map((_, column) => Math.max(...rows.map(row => row[column].length)))
  return rows.map(row => row.map((cell, column) =>
    column === 0 ? cell.padEnd(widths[0]) : column === 4 ? cell : cell.padStart(widths[column])).join('  ').trimEnd()).join('\n')
}

try {
  console.log(about())
  const { host, address } = await starlingHost()
  start('ping -n 1', 'ping', '-n', '1', address) // the host's first connection is not counted
  samples.clear()
  for (let repetition = 1; repetition <= REPETITIONS; repetition++) {
    for (let i = 0; i < STARTS; i++) {
      start('--version', '--version')
      start('ping -n 1', 'ping', '-n', '1', address)
    }
    for (const security of SECURITIES) {
      await starlingBulk(security)
      if (!args['no-js']) await jsBulk(security)
    }
    if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${repetition}/${REPETITIONS}`)
  }
  if (process.stderr.isTTY) process.stderr.write('\r\x1b[K')
  await host.terminate()
  console.log(`TCP on loopback, both processes new for each repetition; ${REPETITIONS} repetitions, in turns.\n\n${table()}`)
} finally {
  await endAll()
}
