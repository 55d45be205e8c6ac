// Starts a seed of the reference without its rate limit, and lets `starling bench srp` measure it beside our own.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { launcher } from '../../lib/starling.mjs'
import { reference } from './network.mjs'

const seed = reference('reference', { indexed: true, limitExempt: true })
const { port } = await seed.heard('ready')
const bench = spawn(launcher, ['bench', 'srp', '--beside', String(port), ...process.argv.slice(2)], { stdio: 'inherit' })
const [code] = await once(bench, 'close')
// The end of its input ends the reference.
process.exit(code ?? 1)
