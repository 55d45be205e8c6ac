// Parses the arguments that ./run describes. As a program, it only checks them.
import { accessSync } from 'node:fs'
import { parseArgs } from 'node:util'

/** The works that Starling runs on peers. */
export const OPEN_WORKS = ['open-stored', 'open-shared', 'space-stored', 'space-shared']
const WORKS = ['trace', 'bold-word', 'observed', 'live', 'gap', 'shuffled', 'formatted', 'array-random', 'array-append', 'queue', 'map-set',
  'map-overwrite', 'merge', 'heap', ...OPEN_WORKS]
const ENGINES = ['starling', 'yjs', 'loro']
const NUMBERS = { rounds: 3, scale: 1, limit: 5, repeat: 5 }

function choice (what, value, choices) {
  if (!choices.includes(value)) throw new Error(`${what} must be one of ${choices.join(', ')}, not "${value}"`)
  return value
}

function number (name, text) {
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new Error(`--${name} must be a positive whole number, not "${text}"`)
  return Number(text)
}

function parse () {
  const options = Object.fromEntries(['engines', ...Object.keys(NUMBERS)].map(name => [name, { type: 'string' }]))
  const { values, positionals: [trace, ...works] } = parseArgs({ options, allowPositionals: true })
  if (!trace) throw new Error('the trace is missing')
  accessSync(trace)
  return {
    trace,
    works: works.length > 0 ? works.map(work => choice('a work', work, WORKS)) : WORKS,
    engines: values.engines?.split(',').map(engine => choice('an engine', engine, ENGINES)) ?? ENGINES,
    ...Object.fromEntries(Object.entries(NUMBERS).map(([name, usual]) => [name, number(name, values[name] ?? String(usual))]))
  }
}

export let settings
try {
  settings = parse()
} catch (error) {
  console.error(`evidence/bench/documents/run: ${error.message}; see --help`)
  process.exit(2)
}

/** The arguments that precede the main class of each JVM. */
export const javaArguments = ['-XX:-UsePerfData', ...(process.env.JAVA_OPTIONS ?? '').split(' ').filter(Boolean), '-cp', process.env.DRIVER_CLASSPATH]
