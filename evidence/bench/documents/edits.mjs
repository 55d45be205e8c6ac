// Generates the edits of each work, in the format that Edits.java describes.
import { readFileSync, writeFileSync } from 'node:fs'
import { crc32, gunzipSync } from 'node:zlib'
import { settings } from './settings.mjs'

const [INSERT, DELETE, SET, PUSH, INSERT_AT, DELETE_AT, BOLD, PLAIN] = [0, 1, 2, 3, 4, 5, 6, 7]
const { scale } = settings
const recorded = JSON.parse(gunzipSync(readFileSync(settings.trace)))

/** The checksum of the text that the trace produces. */
export const traceChecksum = String(crc32(recorded.endContent.repeat(scale)))

let seed, strings
const random = bound => { seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0; return Math.floor(seed / 2 ** 32 * bound) }
const string = text => strings.get(text) ?? strings.set(text, strings.size).get(text)
const letter = () => string(String.fromCharCode(97 + random(26)))
const times = (count, make) => Array.from({ length: count * scale }, (_, i) => make(i))

// At a larger scale, the text is written again behind itself.
function trace () {
  const patches = [[0, 0, recorded.startContent], ...recorded.txns.flatMap(each => each.patches)]
  return times(1, copy => patches.flatMap(([index, deleted, text]) => {
    const at = index + copy * recorded.endContent.length
    return [...(deleted ? [[DELETE, at, deleted]] : []), ...(text ? [[INSERT, at, string(text)]] : [])]
  })).flat()
}

function tenthOfTrace () {
  const all = trace()
  return all.slice(0, Math.ceil(all.length / 10))
}

const typed = () => times(10000, i => [INSERT, i, letter()])

function scattered (count, formats) {
  let length = 10000 * scale
  return times(count, () => {
    if (formats && random(5) === 0) return [random(2) ? BOLD : PLAIN, random(length - 10), 1 + random(10)]
    return random(4) === 0 ? [DELETE, random(length--), 1] : [INSERT, random(++length), letter()]
  })
}

const works = {
  'bold-word': () => trace().toSpliced(20, 0, [BOLD, 1, 5]),
  gap: tenthOfTrace,
  shuffled: tenthOfTrace,
  formatted: () => [typed(), scattered(50000, true)].flat(),
  'array-random': () => times(100000, i => [INSERT_AT, random(i + 1), i]),
  'array-append': () => times(100000, i => [PUSH, 0, i]),
  queue: () => times(50000, i => i < 100 ? [[PUSH, 0, i]] : [[PUSH, 0, i], [DELETE_AT, 0, 1]]).flat(),
  'map-set': () => times(100000, i => [SET, string(`key${i}`), i]),
  'map-overwrite': () => times(100000, i => [SET, string(`key${i % 100}`), i]),
  merge: () => [typed(), scattered(20000), scattered(20000)].flat()
}

/** Returns whether a work ends with the text of the trace. */
export const replaysTrace = work => work === 'bold-word' || !(work in works)

/** Writes the edits of a work, which are those of the trace unless it has its own. Returns their path. */
export function writeEdits (work) {
  seed = 1
  strings = new Map()
  const path = `${process.env.WORK}/${work}.edits`
  writeFileSync(path, Int32Array.from((works[work] ?? trace)().flat()))
  writeFileSync(`${path}.strings`, [...strings.keys()].join('\0'))
  return path
}
