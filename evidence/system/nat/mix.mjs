// Started by ./mix, inside its namespaces.
import { check, finish, require } from '../../lib/checks.mjs'
import { endAll } from '../../lib/children.mjs'
import { Running } from '../../lib/starling.mjs'
import { lines, startHomes } from './starling.mjs'

const homes = process.argv.slice(2)
const [simulated] = await lines(['simulate', 'nat-mix', '--peers', String(homes.length)])
const seed = new Running('relay', 'seed', '--listen', '11.0.0.1:9001', '--relay')
const relay = (await seed.heard('listening')).relay[0]
// At equal priority, the relay's two threads would wait behind hundreds.
const all = startHomes('Mix.java', [relay, ...homes], ['nice', '-n', '19'])
const real = await all.heard('run', () => true, 240_000)
await endAll()

const share = run => 100 * run.direct / run.pairs
await check(`${homes.length} homes: all ${real.pairs} pairs are connected within 60 s`, () => {
  require(real.connectedMs !== null, `never all at once, in the end ${real.connected}; ${real.firstFailure}`)
  return `after ${(real.connectedMs / 1000).toFixed(1)} s; ${real.calledAgain} calls were made again, for one that had failed or a connection that was lost`
})
await check('at least 88 % are direct by then', () => {
  const said = `${real.direct}, ${share(real).toFixed(1)} %`
  require(share(real) >= 88, said)
  return said
})
await check('the simulator says the same within 3 points', () => {
  const said = `${simulated.direct}, ${share(simulated).toFixed(1)} %`
  require(Math.abs(share(real) - share(simulated)) <= 3, said)
  return said
})
if (process.env.LAB_VERBOSE) console.log(JSON.stringify(real))
finish()
