// Clients of y-websocket that type into one text, and time the arrival of each other's keys and cursors.
import WebSocket from 'ws'
import { WebsocketProvider } from 'y-websocket'
import * as Y from 'yjs'
import { sleep, until } from '../../lib/waiting.mjs'

const TRY_LATER = 1013

// Each provider adds a listener for the exit.
process.setMaxListeners(0)

export class Typists {
  /** The connections that the server has asked to try again. */
  refusals = 0
  #clients
  /** The times of each client's keys, by client id. */
  #typedAt = new Map()
  #keys = 0
  #delays = { keys: [], cursors: [] }

  constructor (count, port, password) {
    this.#clients = Array.from({ length: count }, () => this.#connect(port, password))
  }

  #connect (port, password) {
    const doc = new Y.Doc()
    const provider = new WebsocketProvider(`ws://127.0.0.1:${port}`, 'bench', doc, { WebSocketPolyfill: WebSocket, disableBc: true, params: { password } })
    provider.on('connection-close', event => { if (event?.code === TRY_LATER) this.refusals++ })
    this.#typedAt.set(doc.clientID, [])
    doc.on('afterTransaction', ({ local, beforeState, afterState }) => {
      if (!local) afterState.forEach((end, id) => this.#arrived(this.#delays.keys, id, beforeState.get(id) ?? 0, end))
    })
    const moves = new Map()
    provider.awareness.on('change', ({ added, updated }, origin) => {
      for (const id of origin === provider ? [...added, ...updated] : []) {
        const end = provider.awareness.getStates().get(id).moves ?? 0
        this.#arrived(this.#delays.cursors, id, moves.get(id) ?? 0, end)
        moves.set(id, end)
      }
    })
    return { doc, provider, text: doc.getText('typed') }
  }

  #arrived (delays, id, from, end) {
    for (let key = from; key < end && this.#typedAt.has(id); key++) delays.push(performance.now() - this.#typedAt.get(id)[key])
  }

  async synced () {
    await until('all clients are synchronized', () => this.#clients.every(client => client.provider.synced), 60_000)
  }

  /** Types at an even pace until all clients have all keys and cursors, and returns their delays in milliseconds. */
  async type (keys, seconds) {
    const delays = this.#delays = { keys: [], cursors: [] }
    const begin = performance.now()
    for (let i = 0; i < keys; i++) {
      await sleep(Math.max(0, begin + i * seconds * 1000 / keys - performance.now()))
      this.#press(this.#keys++ % this.#clients.length)
    }
    const expected = keys * (this.#clients.length - 1)
    await until('all keys and cursors have arrived', () => delays.keys.length === expected && delays.cursors.length === expected, 60_000)
    return delays
  }

  #press (typist) {
    const { doc, provider, text } = this.#clients[typist]
    const at = Math.floor(text.length * typist / this.#clients.length)
    const moves = this.#typedAt.get(doc.clientID).push(performance.now())
    text.insert(at, String.fromCharCode(97 + this.#keys % 26))
    provider.awareness.setLocalState({ caret: Y.createRelativePositionFromTypeIndex(text, at), moves })
  }

  agree () {
    return new Set(this.#clients.map(client => client.text.toString())).size === 1
  }

  close () {
    for (const { provider } of this.#clients) provider.destroy()
    for (const { doc } of this.#clients) doc.destroy()
  }
}
