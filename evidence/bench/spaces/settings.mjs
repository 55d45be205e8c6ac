// Parses the arguments that ./run describes. As a program, it only checks them.
import { parseArgs } from 'node:util'

const ROWS = ['newcomer', 'file', 'latency', 'catch-up', 'scale', 'idle']
const CHOICES = { transport: ['tcp', 'quic'], security: ['noise', 'tls'], only: ['all', 'starling', 'hypercore', 'stream'] }
const NUMBERS = { changes: 100_000, mebibytes: 1024, missed: 100, heap: 256, devices: 200, documents: 1000, files: 100_000, hours: 1, rounds: 3, 'warm-ups': 2 }
const MINIMUM = { changes: 10, heap: 32, devices: 2, 'warm-ups': 0 }

function choice (what, value, choices) {
  if (!choices.includes(value)) throw new Error(`${what} must be one of ${choices.join(', ')}, not "${value}"`)
  return value
}

function number (name, text) {
  const minimum = MINIMUM[name] ?? 1
  if (!/^\d{1,9}$/.test(text) || Number(text) < minimum) throw new Error(`--${name} must be a whole number of at least ${minimum}, not "${text}"`)
  return Number(text)
}

function parse () {
  const options = Object.fromEntries(Object.keys({ ...CHOICES, ...NUMBERS }).map(name => [name, { type: 'string' }]))
  const { values, positionals } = parseArgs({ options, allowPositionals: true })
  return Object.fromEntries([
    ['rows', positionals.length > 0 ? positionals.map(row => choice('a row', row, ROWS)) : ROWS],
    ...Object.entries(CHOICES).map(([name, choices]) => [name, choice(`--${name}`, values[name] ?? choices[0], choices)]),
    ...Object.entries(NUMBERS).map(([name, usual]) => [name, number(name, values[name] ?? String(usual))])
  ])
}

export let settings
try {
  settings = parse()
} catch (error) {
  console.error(`evidence/bench/spaces/run: ${error.message}; see --help`)
  process.exit(2)
}
