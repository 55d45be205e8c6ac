// The peers' side of Worker.java: worker.mjs ENGINE WORK EDITS LIMIT_SECONDS REPEAT_SECONDS
import { readFileSync, writeSync } from 'node:fs'
import { crc32 } from 'node:zlib'

const [engine, work, file, limit, repeat] = process.argv.slice(2)
const bytes = readFileSync(file)
const edits = new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length / 4)
const strings = readFileSync(`${file}.strings`, 'utf8').split('\0')
const count = edits.length / 3
const say = line => writeSync(1, line + '\n')

// Each engine returns a function that makes a replica, from a saved state if one is given.
const engines = {
  async yjs () {
    const Y = await import('yjs')
    return (id, state) => {
      const doc = new Y.Doc()
      doc.clientID = id
      const [text, map, array] = [doc.getText('text'), doc.getMap('map'), doc.getArray('array')]
      if (state) Y.applyUpdate(doc, state)
      return {
        insert: (at, string) => text.insert(at, string),
        delete: (at, length) => text.delete(at, length),
        bold: (at, length, on) => text.format(at, length, { bold: on || null }),
        set: (key, value) => map.set(key, value),
        push: value => array.push([value]),
        insertAt: (at, value) => array.insert(at, [value]),
        deleteAt: (at, length) => array.delete(at, length),
        text: () => text.toString(),
        map: () => map.toJSON(),
        array: () => array.toArray(),
        encode: () => Y.encodeStateAsUpdate(doc),
        version: () => Y.encodeStateVector(doc),
        since: version => Y.encodeStateAsUpdate(doc, version),
        apply: update => Y.applyUpdate(doc, update),
        onUpdate: listener => doc.on('update', listener),
        onDelta: listener => text.observe(event => listener(event.delta)),
        free () {}
      }
    }
  },
  async loro () {
    const { LoroDoc } = await import('loro-crdt')
    return (id, state) => {
      const doc = new LoroDoc()
      doc.setPeerId(id)
      const [text, map, array] = [doc.getText('text'), doc.getMap('map'), doc.getList('array')]
      if (state) doc.import(state)
      let unsubscribe
      return {
        insert (at, string) { text.insert(at, string); doc.commit() },
        delete (at, length) { text.delete(at, length); doc.commit() },
        bold (start, length, on) { text[on ? 'mark' : 'unmark']({ start, end: start + length }, 'bold', true); doc.commit() },
        set (key, value) { map.set(key, value); doc.commit() },
        push (value) { array.push(value); doc.commit() },
        insertAt (at, value) { array.insert(at, value); doc.commit() },
        deleteAt (at, length) { array.delete(at, length); doc.commit() },
        text: () => text.toString(),
        map: () => map.toJSON(),
        array: () => array.toArray(),
        encode: () => doc.export({ mode: 'snapshot' }),
        version: () => doc.version(),
        since: from => doc.export({ mode: 'update', from }),
        apply: update => doc.import(update),
        onUpdate (listener) { unsubscribe = doc.subscribeLocalUpdates(listener) },
        onDelta (listener) { unsubscribe = text.subscribe(({ events }) => events.forEach(event => listener(event.diff.diff))) },
        free () { unsubscribe?.(); for (const each of [text, map, array, doc]) each.free() }
      }
    }
  }
}
const replica = await engines[engine]()

const cpuMs = () => { const { user, system } = process.cpuUsage(); return (user + system) / 1000 }
let startMs, startCpu
function start () { startCpu = cpuMs(); startMs = performance.now() }
function stop (phase, done = 1) {
  const elapsed = performance.now() - startMs
  say(`TIME ${phase} ${elapsed} ${cpuMs() - startCpu} ${done}`)
  if (done < 1) process.exit(0)
}

/** Runs numbered steps, and returns the share of them that ran within the limit. */
function limited (from, until, step) {
  const deadline = cpuMs() + limit * 1000
  for (let i = from; i < until; i++) {
    if ((i & 1023) === 1023 && cpuMs() > deadline) return (i - from) / (until - from)
    step(i)
  }
  return 1
}

const replay = (doc, from, until) => limited(from, until, i => {
  const at = edits[3 * i + 1]
  const value = edits[3 * i + 2]
  switch (edits[3 * i]) {
    case 0: return doc.insert(at, strings[value])
    case 1: return doc.delete(at, value)
    case 2: return doc.set(strings[at], value)
    case 3: return doc.push(value)
    case 4: return doc.insertAt(at, value)
    case 5: return doc.deleteAt(at, value)
    case 6: return doc.bold(at, value, true)
    case 7: return doc.bold(at, value, false)
  }
})

function checksum (content) {
  if (typeof content === 'string') return crc32(content)
  if (Array.isArray(content)) return crc32(content.map(value => value + ',').join(''))
  return crc32(Object.keys(content).sort().map(key => `${key}=${content[key]},`).join(''))
}

function single () {
  start()
  const doc = replica(1)
  stop('edit', replay(doc, 0, count))
  start()
  const state = doc.encode()
  stop('encode')
  start()
  const loaded = replica(2, state)
  const content = work.startsWith('map') ? loaded.map() : work.startsWith('array') || work === 'queue' ? loaded.array() : loaded.text()
  stop('load')
  say(`SIZE encoded ${state.length}\nCHECK content ${checksum(content)}`)
  if (engine === 'yjs') say(`CHECK yjs-bytes ${crc32(state)}`)
  doc.free()
  loaded.free()
}

function observed () {
  let retained = 0
  start()
  const doc = replica(1)
  doc.onDelta(delta => { retained += delta[0]?.retain ?? 0 })
  stop('edit', replay(doc, 0, count))
  say(`CHECK content ${checksum(doc.text())}\nCHECK retained ${retained}`)
  doc.free()
}

function live () {
  const updates = []
  start()
  const doc = replica(1)
  doc.onUpdate(update => { updates.push(update) })
  stop(work === 'live' ? 'edit' : 'prepare', replay(doc, 0, count))
  if (work === 'gap') updates.push(...updates.splice(100, 1))
  for (let i = 1, seed = 1; work === 'shuffled' && i < updates.length; i++) {
    seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0
    const other = Math.floor(seed / 2 ** 32 * (i + 1))
    ;[updates[i], updates[other]] = [updates[other], updates[i]]
  }
  start()
  const other = replica(2)
  const done = limited(0, updates.length, i => other.apply(updates[i]))
  const text = other.text()
  stop('apply', done)
  say(`CHECK content ${checksum(text)}`)
  doc.free()
  other.free()
}

function merge () {
  start()
  const first = replica(1)
  const done = replay(first, 0, count / 5)
  if (done < 1) stop('edit', done / 5)
  const second = replica(2, first.encode())
  const common = first.version()
  stop('edit', Math.min(replay(first, count / 5, count / 5 * 3), replay(second, count / 5 * 3, count)))
  start()
  const [toSecond, toFirst] = [first.since(common), second.since(common)]
  first.apply(toFirst)
  second.apply(toSecond)
  const [one, two] = [first.text(), second.text()]
  stop('merge')
  say(`CHECK converged ${one === two}\nCHECK characters ${checksum([...one].sort().join(''))}`)
  if (engine === 'yjs') say(`CHECK yjs-order ${checksum(one)}`)
  first.free()
  second.free()
}

// WebAssembly's memory is part of "external" and never shrinks, so the first ten copies fill its free space.
function heap () {
  const used = () => { gc(); gc(); const { heapUsed, external } = process.memoryUsage(); return heapUsed + external }
  start()
  const copies = [replica(1)]
  stop('prepare', replay(copies[0], 0, count))
  const state = copies[0].encode()
  let before
  for (let i = 0; i < 30; i++) {
    if (i === 10) before = used()
    const copy = replica(2 + i, state)
    copy.insert(copy.text().length >> 1, 'x')
    copies.push(copy)
  }
  say(`SIZE loaded ${(used() - before) / (copies.length - 11)}`)
}

const runsMax = work === 'heap' ? 1 : 12
const begin = cpuMs()
for (let run = 0; run === 0 || (run < runsMax && cpuMs() - begin < repeat * 1000); run++) {
  ({ heap, merge, observed, live, gap: live, shuffled: live }[work] ?? single)()
  await new Promise(resolve => setImmediate(resolve))
}
process.exit(0)
