// The edits of the benchmarks, as JSON: edits.mjs [TRACE.json.gz]. B1 to B3 are those of dmonad/crdt-benchmarks with N = 6,000, drawn from the
// same generator in the same order. Then a text as a person writes it: a public editing trace if one is given, otherwise 250,000 edits that move
// about like one.
//
// A test has `people`, the edits of each. An edit is [INSERT, index, text], [DELETE, index, count], [LIST, index, values] or [SET, key, value].
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import * as prng from 'lib0/prng'

const [INSERT, DELETE, LIST, SET] = [0, 1, 2, 3]
const N = 6000, CROWD = 20 * Math.floor(Math.sqrt(N))
const chance = prng.create(42)
const word = (least, most = least) => prng.word(chance, least, most)
const upTo = most => prng.uint32(chance, 0, most)
const many = (make, count = N) => Array.from({ length: count }, (_, at) => make(at))

/** N steps, each of which knows how long the text is. */
const written = (step, length = 0) => {
  const edits = []
  const text = {
    get length() { return length },
    insert(at, what) { length += what.length; edits.push([INSERT, at, what]) },
    insertOrDelete(at) {
      if (at === length || prng.bool(chance)) return text.insert(at, word(2, 10))
      const count = prng.uint32(chance, 1, Math.min(9, length - at))
      length -= count
      edits.push([DELETE, at, count])
    },
  }
  many(() => step(text))
  return edits
}
const typing = count => {
  const edits = []
  for (let length = 0, at = 0; edits.length < count; ) {
    if (upTo(39) === 0) at = upTo(length)
    else if (upTo(11) === 0) for (let back = 1 + upTo(7); back > 0 && at > 0; back--, length--) edits.push([DELETE, --at, 1])
    else length += 1, edits.push([INSERT, at++, upTo(5) ? word(1) : ' '])
  }
  return edits.slice(0, count)
}
const trace = file => JSON.parse(gunzipSync(readFileSync(file))).txns.flatMap(each => each.patches)
  .flatMap(([at, deleted, text]) => [...(deleted ? [[DELETE, at, deleted]] : []), ...(text ? [[INSERT, at, text]] : [])])

const start = word(100)
const one = edits => ({ kind: 'copied', people: [edits] })
const two = make => ({ kind: 'two', start, people: [make(), make()] })
const crowd = edit => ({ kind: 'crowd', people: many(at => [edit(at)], CROWD) })
const number = () => upTo(0x7fffffff)

const tests = {
  'B1.1 letters appended': one([...word(N)].map((letter, at) => [INSERT, at, letter])),
  'B1.2 one text': one([[INSERT, 0, word(N)]]),
  'B1.3 letters prepended': one([...word(N)].reverse().map(letter => [INSERT, 0, letter])),
  'B1.4 letters anywhere': one(written(text => text.insert(prng.int32(chance, 0, text.length), word(1)))),
  'B1.5 words anywhere': one(written(text => text.insert(prng.int32(chance, 0, text.length), word(2, 10)))),
  'B1.6 one text, then deleted': one([[INSERT, 0, word(N)], [DELETE, 0, N]]),
  'B1.7 inserted and deleted anywhere': one(written(text => text.insertOrDelete(upTo(text.length)))),
  'B1.8 numbers appended': one(many(at => [LIST, at, [number()]])),
  'B1.9 one list': one([[LIST, 0, many(number)]]),
  'B1.10 numbers prepended': one(many(() => [LIST, 0, [number()]])),
  'B1.11 numbers anywhere': one(many(at => [LIST, upTo(at), [number()]])),
  'B2.1 two people, one text each': two(() => [[INSERT, 0, word(N)]]),
  'B2.2 two people, letters anywhere': two(() => written(text => text.insert(upTo(text.length), word(1)), start.length)),
  'B2.3 two people, words anywhere': two(() => written(text => text.insert(upTo(text.length), word(3, 9)), start.length)),
  'B2.4 two people insert and delete': two(() => written(text => {
    const at = upTo(text.length)
    text.insert(at, word(3, 9))
    text.insertOrDelete(at)
  }, start.length)),
  'B3.1 1,540 people set a number': crowd(at => [SET, 'v', at]),
  'B3.2 1,540 people set an object': crowd(at => [SET, 'v', { name: String(at), address: 'here' }]),
  'B3.3 1,540 people set a text': crowd(at => [SET, 'v', String(at).repeat(CROWD)]),
  'B3.4 1,540 people insert into a list': crowd(at => [LIST, 0, [String(at)]]),
  'B3.5 1,540 people insert into a text': crowd(at => [INSERT, 0, String(at)]),
}
const edits = process.argv[2] ? trace(process.argv[2]) : typing(250_000)
tests[`${process.argv[2] ? 'the trace' : 'typing'}, ${edits.length.toLocaleString('en')} edits`] = { kind: 'alone', people: [edits] }
process.stdout.write(JSON.stringify(tests))
