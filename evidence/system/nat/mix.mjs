// Started by ./mix, inside its namespaces.
import { readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { check, finish, require } from '../../lib/checks.mjs'
import { Child, endAll } from '../../lib/children.mjs'
import { Running, root } from '../../lib/starling.mjs'
import { lines } from './starling.mjs'

const homes = process.argv.slice(2)
const [simulated] = await lines(['simulate', 'nat-mix', '--peers', String(homes.length)])
const seed = new Running('relay', 'seed', '--listen', '11.0.0.1:9001', '--relay')
const relay = (await seed.heard('listening')).relay[0]
// The JDK that the launcher has found.
const java = readlinkSync(`/proc/${seed.pid}/exe`)
const all = new Child('the homes', 'nice', [
  // The relay has a machine of its own elsewhere; here its two threads would wait behind hundreds.
  '-n', '19', java,
  // Every virtual thread gets a thread of the system, and with it the namespace of whoever starts it.
  '-XX:+UnlockExperimentalVMOptions', '-XX:-VMContinuations',
  '-XX:+UseSerialGC', '-Xms1g', '-XX:TieredStopAtLevel=1', '-XX:ActiveProcessorCount=1', '--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow',
  '-Dio.netty.leakDetection.level=disabled', '-cp', join(root, 'apps/target/starling/lib/*'), join(root, 'evidence/system/nat/Homes.java'),
  relay, ...homes])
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
