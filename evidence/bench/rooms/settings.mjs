// Parses the arguments that ./run describes. As a program, it only checks them.
import { parseArgs } from 'node:util'

const SERVERS = ['starling', 'npm']
const DEFAULTS = { typists: '50,200', deliveries: '5000', seconds: '10', rounds: '2', only: '' }

function number (name, text, minimum = 1) {
  if (!/^\d{1,9}$/.test(text) || Number(text) < minimum) throw new Error(`--${name} must be a whole number of at least ${minimum}, not "${text}"`)
  return Number(text)
}

function parse () {
  const { values } = parseArgs({ options: Object.fromEntries(Object.entries(DEFAULTS).map(([name, usual]) => [name, { type: 'string', default: usual }])) })
  if (values.only && !SERVERS.includes(values.only)) throw new Error(`--only must be one of ${SERVERS.join(', ')}, not "${values.only}"`)
  return {
    servers: values.only ? [values.only] : SERVERS,
    typists: values.typists.split(',').map(text => number('typists', text, 2)),
    ...Object.fromEntries(['deliveries', 'seconds', 'rounds'].map(name => [name, number(name, values[name])]))
  }
}

export let settings
try {
  settings = parse()
} catch (error) {
  console.error(`evidence/bench/rooms/run: ${error.message}; see --help`)
  process.exit(2)
}
