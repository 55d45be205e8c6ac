// Started by ./run, inside its namespaces: every caller pings every host, and the simulator is asked for the same pairs.
import { writeFileSync } from 'node:fs'
import { check, finish, require } from '../../lib/checks.mjs'
import { endAll } from '../../lib/children.mjs'
import { heatMap } from './picture.mjs'
import { Running } from '../../lib/starling.mjs'
import { lines, startHomes } from './starling.mjs'

const PAIRS_AT_ONCE = 8
/** How long a pair may take to become direct, and how long one that must stay relayed is observed. */
const WAIT_MS = { direct: 12_000, relayed: 4_000 }

const kinds = process.argv.slice(2)
const simulation = lines(['simulate', 'nat-matrix', '--kinds', kinds.join(','), '--transport', 'quic', '--runs', '3'])

const mirror = new Running('mirror', 'seed', '--listen', '11.0.0.4:443', '--relay', '--ephemeral',
  '--stun-listen', '11.0.0.4:3478', '--stun-listen', '11.0.0.5:3478')
const probe = (await mirror.heard('listening')).relay[0]
// This takes two minutes, so it runs during the other checks.
const lifetime = check('netcheck measures a mapping lifetime of 40 s', async () => {
  const output = JSON.stringify(await lines(['netcheck', '--lifetime', '--bootstrap', probe], 'expiring'))
  require(output.includes('"lifetimeAtLeastS":28,"lifetimeLessThanS":58'), output)
})
for (const kind of kinds) {
  await check(`netcheck finds the NAT ${kind}`, async () => {
    const [said] = await lines(['netcheck', '--bootstrap', probe], `caller-${kind}`)
    // Two NATs in a row look like the outer one; which ports of TCP are let out is not asked.
    require(said.kind === (kind === 'tcp443' ? 'tcponly' : kind.split('+').at(-1)), JSON.stringify(said))
  })
}

const seed = new Running('relay', 'seed', '--listen', `11.0.0.1:${kinds.includes('tcp443') ? 443 : 9001}`, '--relay')
const by = (await seed.heard('listening')).relay[0]
const simulated = await simulation
const homes = startHomes('Matrix.java', [by])
const rows = kinds.map(caller => [caller, ...kinds.map(() => 'none')])

function checkPair (row, column) {
  const [caller, called] = [kinds[row], kinds[column]]
  return check(`${caller} → ${called}`, async () => {
    const { direct } = simulated.find(pair => pair.caller === caller && pair.called === called)
    const expected = direct > 0.5 ? 'direct' : 'relayed'
    const id = `${row}-${column}`
    homes.tell('pair', { id, caller: `caller-${caller}`, called: `host-${called}`, waitMs: WAIT_MS[expected] })
    const { error, path, ms } = await homes.heard('pair', report => report.id === id, 300_000)
    require(!error, error)
    rows[row][column + 1] = path === 'direct' ? String(ms) : 'relay'
    require(path === expected, `${path}, but the simulated share of direct paths is ${direct}`)
    return `${path}; the simulated share of direct paths is ${direct}`
  })
}

// The pairs of one diagonal share no NAT, so none disturbs the port allocation of another.
for (let diagonal = 0; diagonal < kinds.length; diagonal++) {
  const remaining = kinds.keys()
  await Promise.all(Array.from({ length: PAIRS_AT_ONCE }, async () => {
    for (const row of remaining) await checkPair(row, (row + diagonal) % kinds.length)
  }))
}
await homes.quit()

await check('prc → prc over QUIC by DCUtR alone', async () => {
  const relay = new Running('strict', 'seed', '--listen', '11.0.0.2:9001', '--relay', '--ephemeral')
  const seer = new Running('seer', 'host', '--listen', '/ip4/11.0.0.3/udp/4001/quic-v1')
  const known = ['--bootstrap', (await relay.heard('listening')).relay[0],
    '--bootstrap', (await seer.heard('listening')).addrs[0]]
  const host = new Running('host-quic', 'host', '--listen', '/ip4/0.0.0.0/udp/0/quic-v1', ...known)
  const { peerId } = await host.heard('listening')
  await host.heard('reached', ({ addrs }) => addrs.some(addr => addr.includes('/p2p-circuit')))
  const said = (await lines(['ping', peerId, ...known, '-n', '40', '--interval', '250ms'], 'caller-quic')).at(-1)
  require(said.received === 40 && said.path === 'direct' && said.method === 'punched', JSON.stringify(said))
  return `directly ${Math.round(said.directMs - said.relayedMs)} ms after the relay`
})
await lifetime
await endAll()
for (const row of [['from \\ to', ...kinds], ...rows]) console.log(row.map(cell => cell.padStart(10)).join(''))
if (process.env.LAB_SVG) writeFileSync(process.env.LAB_SVG, heatMap(kinds, rows))
finish()
