// Started by ./run, inside its namespaces: every caller pings every host, and the simulator is asked for the same pairs.
import { writeFileSync } from 'node:fs'
import { check, finish, require } from '../../lib/checks.mjs'
import { endAll } from '../../lib/children.mjs'
import { heatMap } from './picture.mjs'
import { Running } from '../../lib/starling.mjs'
import { lines } from './starling.mjs'

const kinds = process.argv.slice(2)

const mirror = new Running('mirror', 'seed', '--listen', '11.0.0.4:443', '--relay',
  '--stun-listen', '11.0.0.4:3478', '--stun-listen', '11.0.0.5:3478')
const probe = (await mirror.heard('listening')).relay[0]
for (const kind of kinds) {
  await check(`netcheck finds the NAT ${kind}`, async () => {
    const [said] = await lines(['netcheck', '--bootstrap', probe], `caller-${kind}`)
    // Two NATs in a row look like the outer one; which ports of TCP are let out is not asked.
    require(said.kind === (kind === 'tcp443' ? 'tcponly' : kind.split('+').at(-1)), JSON.stringify(said))
  })
}
await mirror.quit()

const seed = new Running('relay', 'seed', '--listen', `11.0.0.1:${kinds.includes('tcp443') ? 443 : 9001}`, '--relay')
const by = (await seed.heard('listening')).relay[0]
const hosts = {}
for (const kind of kinds) {
  const host = new Running(`host-${kind}`, 'host', '--bootstrap', by)
  hosts[kind] = (await host.heard('listening')).peerId
  await host.heard('reached', ({ addrs }) => addrs.some(addr => addr.includes('/p2p-circuit')))
}
const simulate = (...args) => lines(['simulate', 'nat-matrix', '--kinds', kinds.join(','), ...args])
const simulated = [await simulate(), await simulate('--transport', 'quic', '--runs', '3')]

/** What the simulator says of a pair: direct by TCP, or by a way of UDP, or neither. */
function expected (caller, called) {
  const direct = simulated.some(all =>
    all.find(one => one.event === 'pair' && one.caller === caller && one.called === called)?.direct > 0.5)
  return direct ? 'direct' : 'relayed'
}

/** Pings until the connection is direct, and a little longer; where it is to stay relayed, for a few seconds. */
async function ping (place, peer, more, pings) {
  const child = new Running(place, 'ping', peer, ...more, '-n', String(pings), '--interval', '250ms')
  const said = await child.heard('summary', () => true, 90_000)
  await child.exited
  require(said.received === pings, `${said.received ?? 0} of ${pings} pings were answered: ${said.error ?? ''}`)
  return said
}

const rows = []
for (const caller of kinds) {
  const row = []
  for (const called of kinds) {
    row.push('none')
    await check(`${caller} → ${called}`, async () => {
      const wanted = expected(caller, called)
      const said = await ping(`caller-${caller}`, hosts[called], ['--bootstrap', by], wanted === 'direct' ? 48 : 16)
      row[row.length - 1] = said.path === 'direct' ? String(Math.round(said.directMs)) : 'relay'
      require(said.path === wanted, `${said.path}, and simulated ${wanted}`)
      return `${said.path} (${said.method}), connected after ${Math.round(said.connectMs)} ms`
    })
  }
  rows.push([caller, ...row])
}

await check('prc → prc over QUIC by DCUtR alone', async () => {
  const relay = new Running('strict', 'seed', '--listen', '11.0.0.2:9001', '--relay')
  const seer = new Running('seer', 'host', '--listen', '/ip4/11.0.0.3/udp/4001/quic-v1')
  const known = ['--bootstrap', (await relay.heard('listening')).relay[0],
    '--bootstrap', (await seer.heard('listening')).addrs[0]]
  const host = new Running('host-quic', 'host', '--listen', '/ip4/0.0.0.0/udp/0/quic-v1', ...known)
  const { peerId } = await host.heard('listening')
  await host.heard('reached', ({ addrs }) => addrs.some(addr => addr.includes('/p2p-circuit')))
  const said = await ping('caller-quic', peerId, known, 40)
  require(said.path === 'direct' && said.method === 'punched', JSON.stringify(said))
  return `directly ${Math.round(said.directMs - said.relayedMs)} ms after the relay`
})
await endAll()
for (const row of [['from \\ to', ...kinds], ...rows]) console.log(row.map(cell => cell.padStart(10)).join(''))
if (process.env.LAB_SVG) writeFileSync(process.env.LAB_SVG, heatMap(kinds, rows))
finish()
