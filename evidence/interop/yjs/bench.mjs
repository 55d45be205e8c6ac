// Yjs's part of the benchmark; Bench.java takes the same arguments, does the same and prints the same lines of JSON.
//   bench.mjs FORMAT EDITS.json ROUNDS     with node --expose-gc
//   bench.mjs FORMAT STATE                 loads one document, as the first thing that the process does
import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import * as Y from 'yjs'

const [format, file, rounds] = process.argv.slice(2)
const [event, apply, encode] = format === '2' ? ['updateV2', Y.applyUpdateV2, Y.encodeStateAsUpdateV2] : ['update', Y.applyUpdate, Y.encodeStateAsUpdate]
// Of small documents many, so that what else the heap does counts for little.
const FEW = 20, MANY = 1000, SMALL = 100_000

/** Numbers of 32 bits in no order, as if they were drawn. */
const open = number => {
  const doc = new Y.Doc()
  doc.clientID = Math.imul(number + 1, 2654435761) >>> 0
  return { doc, text: doc.getText('text'), array: doc.getArray('array'), map: doc.getMap('map') }
}
const play = ({ text, array, map }, edits) => {
  for (const [kind, at, what] of edits) {
    if (kind === 0) text.insert(at, what)
    else if (kind === 1) text.delete(at, what)
    else if (kind === 2) array.insert(at, what)
    else map.set(at, what)
  }
}
const read = ({ text, array, map }) => [text.toString(), array.toArray(), map.toJSON()]
const timed = work => {
  const before = performance.now(), result = work()
  return [performance.now() - before, result]
}
const load = state => {
  const copy = open(-2)
  apply(copy.doc, state)
  return copy
}

/** Each gives the time, what was read in the end, the document and the updates. */
const kinds = {
  alone({ people }) {
    const one = open(0)
    let sent = 0
    one.doc.on(event, update => { sent += update.length })
    return [...timed(() => (play(one, people[0]), read(one))), one, sent]
  },
  copied({ people }) {
    const one = open(0), other = open(1), updates = []
    one.doc.on(event, update => updates.push(update))
    other.doc.on(event, () => {})
    return [...timed(() => {
      play(one, people[0])
      for (const update of updates) apply(other.doc, update)
      return read(other)
    }), one, updates.reduce((sum, update) => sum + update.length, 0)]
  },
  two({ start, people }) {
    const both = [open(0), open(1)]
    let sent = 0
    both.forEach(({ doc }, at) => doc.on(event, (update, origin) => {
      if (origin === null) sent += update.length, apply(both[1 - at].doc, update, 'remote')
    }))
    both[0].text.insert(0, start)
    return [...timed(() => {
      both.forEach((one, at) => one.doc.transact(() => play(one, people[at])))
      return read(both[0])
    }), both[0], sent]
  },
  crowd({ people }) {
    const updates = [], one = open(-3)
    people.forEach((edits, at) => {
      const person = open(at)
      person.doc.on(event, update => updates.push(update))
      play(person, edits)
    })
    one.doc.on(event, () => {})
    return [...timed(() => {
      one.doc.transact(() => { for (const update of updates) apply(one.doc, update) })
      return read(one)
    }), one, updates.reduce((sum, update) => sum + update.length, 0)]
  },
}

const heap = () => {
  gc()
  gc()
  return process.memoryUsage().heapUsed
}
const memory = (state, count = FEW) => {
  const before = heap(), copies = Array.from({ length: count }, () => load(state)), each = (heap() - before) / copies.length
  copies.length = 0
  return each < SMALL && count === FEW ? memory(state, MANY) : each
}

if (!rounds) {
  const state = readFileSync(file)
  console.log(JSON.stringify({ cold: timed(() => read(load(state)))[0] }))
} else {
  const tests = JSON.parse(readFileSync(file)), states = new Map()
  for (let round = 1; round <= Number(rounds); round++) {
    for (const [name, test] of Object.entries(tests)) {
      const [edit, content, { doc }, sent] = kinds[test.kind](test), state = encode(doc)
      states.set(name, state)
      const hash = createHash('sha256').update(JSON.stringify(content)).digest('hex')
      console.log(JSON.stringify({ round, name, edit, load: timed(() => read(load(state)))[0], sent, bytes: state.length, hash }))
    }
  }
  for (const [name, state] of states) console.log(JSON.stringify({ name, memory: memory(state) }))
  writeFileSync(`${file}.state`, [...states.values()].at(-1))
}
