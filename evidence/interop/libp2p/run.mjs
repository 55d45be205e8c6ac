// Starling beside js-libp2p on loopback: every combination of transport, security and direction. Started by ./run.
import { parseArgs } from 'node:util'
import { check, finish, quick } from '../../lib/checks.mjs'
import { endAll } from '../../lib/children.mjs'
import { commands } from './commands.mjs'
import { certificate } from './certificate.mjs'
import { eitherWay, tlsOnly, withDefaults } from './defaults.mjs'
import { js, starling } from './peers.mjs'
import { Pair } from './scenarios.mjs'

const { values: args } = parseArgs({ options: { only: { type: 'string', default: '' } } })
// `--only 'tcp noise'`, `--only :push` or `--only 'js → starling tcp:push'`: a part of the title, of the check's name
const [ofTitle, ofName = ''] = args.only.split(':')

const ANY = ['/ip4/127.0.0.1/tcp/0', '/ip4/127.0.0.1/tcp/0/ws']
const QUIC = '/ip4/127.0.0.1/udp/0/quic-v1'
const TRANSPORTS = ['tcp', 'ws']
const SECURITIES = ['noise', 'tls']
const DIRECTIONS = [[js, starling], [starling, js]]

/** The scenarios of quick mode: each transport, each security protocol and each direction, and the commands once. */
const QUICK = ['js → starling tcp noise yamux', 'starling → js ws tls yamux', 'starling → js quic', 'commands tcp noise']

const kindOf = start => start === js ? 'js' : 'starling'

/** Runs a scenario if its title is wanted; what breaks it is a failed check. */
async function scenario (title, body) {
  if (!title.includes(ofTitle) || (quick && !QUICK.includes(title))) return
  try {
    await body(title)
  } catch (error) {
    await check(`${title}: the scenario ran to its end`, async () => { throw error })
  } finally {
    await endAll()
  }
}

/** Two new hosts that listen everywhere. */
async function hosts (dialing, listening, options) {
  const both = [dialing('dialer', options.dialer), listening('listener', options.listener)]
  await Promise.all(both.map(host => host.ready()))
  return both
}

function combination (dialing, listening, transport, security) {
  const layers = transport === 'quic' ? '' : ` ${security} yamux`
  return scenario(`${kindOf(dialing)} → ${kindOf(listening)} ${transport}${layers}`, async title => {
    const options = { listen: transport === 'quic' ? [QUIC] : ANY, security: [security] }
    const [dialer, listener] = await hosts(dialing, listening, { dialer: options, listener: options })
    await new Pair(title, dialer, listener, { transport, security, wanted: ofName }).all()
  })
}

/**
 * The hosts agree on the dialer's first security protocol that the listener accepts. js-libp2p has a key of the given type; all other
 * scenarios use Ed25519.
 */
function negotiation (dialing, listening, offered, accepted, key) {
  return scenario(`${kindOf(dialing)} → ${kindOf(listening)} tcp offering ${offered} to ${accepted} with key ${key}`, async title => {
    const options = (start, security) => ({ listen: ANY, security, ...start === js && { key } })
    const [dialer, listener] = await hosts(dialing, listening, { dialer: options(dialing, offered), listener: options(listening, accepted) })
    const security = offered.find(one => accepted.includes(one))
    await new Pair(title, dialer, listener, { transport: 'tcp', security, wanted: ofName }).acquaintance()
  })
}

async function all () {
  for (const [dialing, listening] of DIRECTIONS) {
    for (const transport of TRANSPORTS) {
      for (const security of SECURITIES) await combination(dialing, listening, transport, security)
    }
    await combination(dialing, listening, 'quic', 'tls')
  }
  for (const [dialing, listening] of DIRECTIONS) {
    for (const order of [SECURITIES, [...SECURITIES].reverse()]) {
      await negotiation(dialing, listening, order, SECURITIES, 'secp256k1')
      await negotiation(dialing, listening, order, [order[1]], 'RSA')
    }
  }
  await allDefaults()
  await allCommands()
}

/** Both as people start them, with their own limits. */
async function allDefaults () {
  const wanted = async (name, body) => !name.includes(ofName) || check(name, body)
  for (const [transport, security] of [['tcp', 'noise'], ['ws', 'noise'], ['tcp', 'tls']]) {
    await scenario(`defaults starling → js ${transport} ${security}`, title => withDefaults(title, transport, security, wanted))
  }
  const pem = certificate()
  for (const [dialing, listening, transport] of [[js, starling, 'tcp'], [js, starling, 'quic'], [starling, js, 'quic'], [js, starling, 'wss'], [starling, js, 'wss']]) {
    const title = `defaults ${kindOf(dialing)} → ${kindOf(listening)} ${transport}${transport === 'quic' ? '' : ' noise'}`
    await scenario(title, () => eitherWay(title, dialing, listening, transport, pem, wanted))
  }
  await scenario('defaults starling → js tcp falling back to tls', title => tlsOnly(title, wanted))
}

/** What people type, with a host of js-libp2p at the other end. */
async function allCommands () {
  for (const [transport, security] of [['tcp', 'noise'], ['ws', 'tls']]) {
    await scenario(`commands ${transport} ${security}`, title => commands(transport, security, async (name, body) => {
      if (name.includes(ofName)) await check(`${title}: ${name}`, body)
    }))
  }
}

await all()
finish()
