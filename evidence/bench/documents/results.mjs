// Collects the samples and the checksums of all engines, and prints them.
import { loadavg } from 'node:os'
import { settings } from './settings.mjs'

const rows = new Map() // row → engine → samples
const checks = new Map() // name → value → engines

export const median = all => { const s = all.toSorted((a, b) => a - b); return (s[(s.length - 1) >> 1] + s[s.length >> 1]) / 2 }

/** Records { bytes }, or { ms, cpu, done }, where done is the share of the phase that ran within the limit. */
export function record (row, engine, sample) {
  if (!rows.has(row)) rows.set(row, {})
  ;(rows.get(row)[engine] ??= []).push(sample)
}

/** Records a value that must be the same for all engines. */
export function check (name, value, engine) {
  if (!checks.has(name)) checks.set(name, {})
  ;(checks.get(name)[value] ??= new Set()).add(engine)
}

const number = value => value.toLocaleString('en', value >= 10 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 2 })
const middle = (samples, field) => median(samples.map(sample => sample[field]))
// A stopped phase is extrapolated linearly, which favours it.
const cost = samples => median(samples.map(sample => sample.bytes ?? sample.ms / sample.done))

function cell (samples) {
  if (!samples) return ''
  if ('bytes' in samples[0]) return `${number(middle(samples, 'bytes') / 1000)} kB`
  const whole = samples.filter(sample => sample.done === 1)
  if (whole.length === 0) return `> ${number(samples[0].ms)}, ${number(samples[0].done * 100)} % done`
  return `${number(middle(whole, 'ms'))} (${number(middle(whole, 'cpu'))})`
}

function ratio ({ starling, ...peers }) {
  const best = Math.min(...Object.values(peers).map(cost))
  return starling && best < Infinity ? number(best / cost(starling)) : ''
}

/** Prints the table, and sets the exit code if contents differ. */
export function report () {
  const { engines, rounds, scale } = settings
  console.log(`Elapsed ms (CPU ms of all threads), medians of ${rounds} rounds at scale ${scale}. The load average is ${number(loadavg()[1])}.\n`)
  console.log(`| row | ${engines.join(' | ')} | ratio |\n|---|${'--:|'.repeat(engines.length + 1)}`)
  for (const [row, all] of rows) console.log(`| ${row} | ${engines.map(engine => cell(all[engine])).join(' | ')} | ${ratio(all)} |`)
  for (const [name, values] of checks) {
    const groups = Object.values(values).map(names => [...names].join(', '))
    if (groups.length > 1) {
      console.log(`DIFFERENT ${name}: ${groups.join(' / ')}`)
      process.exitCode = 1
    }
  }
}
