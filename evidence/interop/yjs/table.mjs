// Prints both results beside each other: table.mjs FORMAT YJS STARLING. Exit code 1 where the two have not made the same, or an aim is missed.
import { readFileSync } from 'node:fs'
import { cpus, loadavg } from 'node:os'

const [TIMES_FASTER, SHARE_OF_MEMORY, LOAD_MS] = [2, 0.5, 100]
const read = file => readFileSync(file, 'utf8').trim().split('\n').map(line => JSON.parse(line))
const median = values => values.sort((a, b) => a - b)[values.length >> 1]
const both = process.argv.slice(3).map(read)
const rounds = Math.max(...both[0].map(row => row.round ?? 0))
/** Of Yjs, and ours. */
const figures = (name, key, when = () => true) => both.map(rows => median(rows.filter(row => row.name === name && key in row && when(row.round)).map(row => row[key])))
const later = round => round > rounds / 2
const ms = values => values.map(value => value.toFixed(value < 1 ? 2 : 1))
const line = (name, cells) => console.log(name.padEnd(37) + cells.map(cell => cell.padStart(9)).join(''))

console.log(`${cpus().length} × ${cpus()[0].model} · load ${loadavg()[0].toFixed(1)} · Node ${process.version} · ${new Date().toISOString().slice(0, 10)} · format ${process.argv[2]}`)
console.log(`${''.padEnd(37)}${'first round, ms'.padStart(18)}${'later rounds, ms'.padStart(27)}${'loading, ms'.padStart(18)}${'memory, kB'.padStart(27)}`)
line('', ['Yjs', 'ours', 'Yjs', 'ours', 'faster', 'Yjs', 'ours', 'Yjs', 'ours', 'share'])
const missed = { [`${TIMES_FASTER} times as fast in later rounds`]: [], 'the same in the first round': [], 'half the memory': [] }
const names = [...new Set(both[0].map(row => row.name).filter(Boolean))]
for (const name of names) {
  const first = figures(name, 'edit', round => round === 1), edit = figures(name, 'edit', later), memory = figures(name, 'memory')
  line(name, [...ms(first), ...ms(edit), (edit[0] / edit[1]).toFixed(1), ...ms(figures(name, 'load', later)),
    ...memory.map(bytes => (bytes / 1000).toFixed(1)), (memory[1] / memory[0]).toFixed(2)])
  const met = [edit[0] / edit[1] >= TIMES_FASTER, first[0] / first[1] >= TIMES_FASTER, memory[1] / memory[0] <= SHARE_OF_MEMORY]
  Object.values(missed).forEach((some, at) => met[at] || some.push(name.split(/,? /)[0]))
  for (const key of ['sent', 'bytes', 'hash']) {
    const [yjs, ours] = figures(name, key)
    if (yjs !== ours) {
      console.log(`  NOT THE SAME: ${key} ${yjs} and ${ours}`)
      process.exitCode = 1
    }
  }
}
const cold = figures(undefined, 'cold')
const verdict = (met, what) => {
  console.log((met ? 'met' : 'NOT met').padEnd(9) + what)
  if (!met) process.exitCode = 1
}
verdict(cold[1] <= LOAD_MS, `loading the last one in a new process: Yjs ${ms(cold).join(' ms, ours ')} ms; ${LOAD_MS} ms are wanted`)
for (const [aim, some] of Object.entries(missed)) verdict(!some.length, `${aim}: ${names.length - some.length} of ${names.length}${some.length ? `, not ${some.join(' ')}` : ''}`)
