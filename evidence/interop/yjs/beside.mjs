// Random histories of two clients of Yjs and two of Starling: beside.mjs [HISTORIES [SEED]]
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import * as Y from 'yjs'
import { check, finish, require } from '../../lib/checks.mjs'

const [count = '300', seed = '1'] = process.argv.slice(2)
const partner = spawn(process.env.JAVA, ['-XX:+UseSerialGC', '-cp', process.env.DRIVER_CLASSPATH, 'dev.starling.yjs.Partner'], { stdio: ['pipe', 'pipe', 'inherit'] })
const lines = createInterface({ input: partner.stdout })[Symbol.asyncIterator]()
const ask = async question => {
  partner.stdin.write(JSON.stringify(question) + '\n')
  const { value, done } = await lines.next()
  if (done) throw new Error('the other side has ended')
  return JSON.parse(value)
}

// A generator that gives the same numbers everywhere: a failure can be repeated by its seed.
let state
const next = below => {
  state = (Math.imul(state, 1664525) + 1013904223) >>> 0
  return Math.floor((state / 4294967296) * below)
}
const pick = list => list[next(list.length)]

const hex = bytes => Buffer.from(bytes).toString('hex')
const roots = doc => ({ t: doc.getText('t'), m: doc.getMap('m'), a: doc.getArray('a'), x: doc.getXmlFragment('x') })
const plain = value => value === undefined ? null : value instanceof Y.AbstractType ? dump(value) : value
const sorted = object => Object.fromEntries(Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1)))
const dump = type => {
  if (type instanceof Y.Text) {
    return { $t: type instanceof Y.XmlText ? 'xtext' : 'text', d: type.toDelta().map(run => ({ insert: plain(run.insert), ...(run.attributes && { attributes: sorted(run.attributes) }) })) }
  }
  if (type instanceof Y.XmlElement) return { $t: 'el', n: type.nodeName, a: sorted(type.getAttributes()), c: type.toArray().map(plain) }
  if (type instanceof Y.XmlFragment) return { $t: 'frag', c: type.toArray().map(plain) }
  if (type instanceof Y.Array) return { $t: 'array', v: type.toArray().map(plain) }
  return { $t: 'map', v: sorted(Object.fromEntries([...type.entries()].map(([key, value]) => [key, plain(value)]))) }
}
// Runs with equal formats may be joined or not.
const joined = value => {
  if (Array.isArray(value)) return value.map(joined)
  if (value === null || typeof value !== 'object') return value
  const copy = Object.fromEntries(Object.entries(value).map(([key, each]) => [key, joined(each)]))
  if (Array.isArray(copy.d)) {
    copy.d = copy.d.reduce((runs, run) => {
      const last = runs.at(-1)
      const same = last && typeof last.insert === 'string' && typeof run.insert === 'string' && JSON.stringify(last.attributes) === JSON.stringify(run.attributes)
      if (same) last.insert += run.insert
      else runs.push(run)
      return runs
    }, [])
  }
  return copy
}

/** Not within a letter of two units: there Yjs tears letters apart in one copy alone, also where it inserts nothing (a format that changes nothing). */
const whole = (text, index) => {
  const unit = text.charCodeAt(index)
  return unit >= 0xdc00 && unit < 0xe000 ? index + 1 : index
}

/** One edit in the words that both sides understand; indices are cut to what is there. */
const edit = size => {
  const word = pick(['a', 'bc', 'é', '😀', 'lorem ', '\n', 'xyz'])
  const at = whole(size.text, next(size.t + 1))
  const range = most => {
    const from = whole(size.text, next(size.t))
    return [from, whole(size.text, Math.min(size.t, from + 1 + next(most))) - from]
  }
  switch (next(9)) {
    case 0: case 1: return ['ti', ['t'], at, word]
    case 2: return size.t ? ['td', ['t'], ...range(4)] : ['ti', ['t'], 0, word]
    case 3: return size.t ? ['tf', ['t'], ...range(5), { [pick(['b', 'i'])]: pick([true, null, 'x']) }] : ['ti', ['t'], 0, word]
    case 4: return ['ms', ['m'], pick(['k', 'l']), pick([1, 2.5, 'v', null, [1, { a: 'b' }], { $new: 'map', v: { n: next(9) } }])]
    case 5: return ['md', ['m'], pick(['k', 'l'])]
    case 6: return ['ai', ['a'], next(size.a + 1), [next(100), word, pick([true, { $new: 'text', v: word }])]]
    case 7: return size.a ? ['ad', ['a'], next(size.a), 1] : ['ap', ['a'], [word]]
    default: return ['ai', ['x'], next(size.x + 1), [{ $new: 'el', n: 'p', a: { id: word }, c: [{ $new: 'xtext', v: word }] }]]
  }
}
const make = value => {
  if (value === null || typeof value !== 'object') return value
  if (Array.isArray(value)) return value.map(make)
  switch (value.$new) {
    case 'map': return new Y.Map(Object.entries(value.v))
    case 'text': return new Y.Text(value.v)
    case 'xtext': return new Y.XmlText(value.v)
    case 'el': {
      const element = new Y.XmlElement(value.n)
      for (const [key, each] of Object.entries(value.a)) element.setAttribute(key, each)
      element.insert(0, value.c.map(make))
      return element
    }
  }
  return value
}
const run = (doc, [name, [root], ...rest]) => {
  const type = roots(doc)[root]
  switch (name) {
    case 'ti': return type.insert(rest[0], rest[1])
    case 'td': case 'ad': return type.delete(rest[0], rest[1])
    case 'tf': return type.format(rest[0], rest[1], rest[2])
    case 'ms': return type.set(rest[0], make(rest[1]))
    case 'md': return type.delete(rest[0])
    case 'ai': return type.insert(rest[0], make(rest[1]))
    case 'ap': return type.push(make(rest[0]))
  }
}

const history = async number => {
  state = (Number(seed) * 7919 + number) >>> 0
  const ids = [1, 2, 3, 4].map(() => next(4294967295))
  const docs = ids.slice(0, 2).map(id => { const doc = new Y.Doc(); doc.clientID = id; roots(doc); return doc })
  const sizes = []
  const inboxes = ids.map(() => [])
  const spread = (from, updates) => { for (const update of updates) inboxes.forEach((inbox, to) => to !== from && inbox.push(update)) }
  docs.forEach((doc, at) => doc.on('update', (update, origin) => { if (origin !== 'remote') spread(at, [hex(update)]) }))
  const measure = async at => {
    const now = at < 2 ? joined(Object.fromEntries(Object.entries(roots(docs[at])).map(([name, type]) => [name, dump(type)]))) : joined(await ask({ at: ids[at], dump: true }))
    const text = now.t.d.map(run => run.insert).join('')
    sizes[at] = { text, t: text.length, a: now.a.v.length, x: now.x.c.length }
    return now
  }
  const deliver = async (to, most) => {
    for (let i = 0; i < most && inboxes[to].length; i++) {
      const [update] = inboxes[to].splice(next(inboxes[to].length), 1)
      if (to < 2) Y.applyUpdate(docs[to], Buffer.from(update, 'hex'), 'remote')
      else spread(to, await ask({ at: ids[to], apply: update }))
    }
  }
  for (let i = 0; i < 40; i++) {
    const at = next(4)
    await measure(at)
    const what = edit(sizes[at])
    if (at < 2) run(docs[at], what)
    else spread(at, await ask({ at: ids[at], ops: [what] }))
    await deliver(next(4), next(5))
  }
  while (inboxes.some(inbox => inbox.length)) for (let to = 0; to < 4; to++) await deliver(to, Infinity)
  const ends = []
  for (let at = 0; at < 4; at++) ends.push(JSON.stringify(await measure(at)))
  return ends
}

for (let number = 0; number < Number(count); number++) {
  await check(`history ${number} of seed ${seed}`, async () => {
    const ends = await history(number)
    require(new Set(ends).size === 1, 'the documents differ' + ends.map((end, at) => `\n  ${at < 2 ? 'Yjs     ' : 'Starling'} ${end}`).join(''))
  }, { printPass: false })
}
partner.stdin.end()
finish()
