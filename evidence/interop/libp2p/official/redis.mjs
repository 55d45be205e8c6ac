// A minimal Redis client with the commands that the official test applications use.
import { once } from 'node:events'
import net from 'node:net'

const LINE_END = Buffer.from('\r\n')

/** One reply of the protocol RESP2 at the beginning of `bytes`: `[value, length]`, or null while it is not all there. */
function parse (bytes) {
  const end = bytes.indexOf(LINE_END)
  if (end < 0) return null
  const kind = String.fromCharCode(bytes[0])
  const line = bytes.toString('utf8', 1, end)
  const after = end + LINE_END.length
  if (kind === '+') return [line, after]
  if (kind === '-') return [new Error(`redis: ${line}`), after]
  if (kind === ':') return [Number(line), after]
  const count = Number(line)
  if (count < 0) return [null, after]
  if (kind === '$') {
    const whole = after + count + LINE_END.length
    return bytes.length < whole ? null : [bytes.toString('utf8', after, after + count), whole]
  }
  if (kind !== '*') throw new Error(`redis: unknown reply ${kind}`)
  const values = []
  let at = after
  while (values.length < count) {
    const next = parse(bytes.subarray(at))
    if (next === null) return null
    values.push(next[0])
    at += next[1]
  }
  return [values, at]
}

export class Redis {
  #socket
  #waiting = []
  #unread = Buffer.alloc(0)

  /** @param address HOST:PORT */
  static async connect (address) {
    const colon = address.lastIndexOf(':')
    const socket = net.connect(Number(address.slice(colon + 1)), address.slice(0, colon))
    await once(socket, 'connect')
    return new Redis(socket)
  }

  constructor (socket) {
    this.#socket = socket
    socket.on('data', bytes => this.#heard(bytes))
    socket.on('error', error => this.#end(error))
    socket.on('close', () => this.#end(new Error('redis has hung up')))
  }

  #heard (bytes) {
    this.#unread = Buffer.concat([this.#unread, bytes])
    for (let next = parse(this.#unread); next !== null; next = parse(this.#unread)) {
      this.#unread = this.#unread.subarray(next[1])
      const { resolve, reject } = this.#waiting.shift()
      if (next[0] instanceof Error) reject(next[0])
      else resolve(next[0])
    }
  }

  #end (error) {
    for (const { reject } of this.#waiting.splice(0)) reject(error)
  }

  ask (...words) {
    const parts = words.map(word => `$${Buffer.byteLength(String(word))}\r\n${word}\r\n`)
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject })
      this.#socket.write(`*${words.length}\r\n${parts.join('')}`)
    })
  }

  close () {
    this.#socket.end()
  }
}
