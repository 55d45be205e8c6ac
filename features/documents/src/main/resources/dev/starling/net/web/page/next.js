// Makes a y-websocket provider fail over to the next peer of its room:
//   import { findNext } from 'http://HOST:PORT/-/next.js'
//   findNext(provider)
import { PIECE, isUsable, joining } from './way.js'

const DOORS = 65, DOORS_MAX = 32

export function findNext(provider) {
  const first = provider.serverUrl
  let doors = [first]
  provider.messageHandlers[DOORS] = (_answer, message) => {
    const uint = () => {
      const low = message.arr[message.pos++]
      return low < 128 ? low : low - 128 + 128 * uint()
    }
    const told = Array.from({ length: uint() }, () => {
      const length = uint()
      return new TextDecoder().decode(message.arr.subarray(message.pos, (message.pos += length))).replace(/^http/, 'ws')
    })
    doors = [...new Set([provider.serverUrl, ...told.filter(door => isUsable(door, first, provider.params?.password)), ...doors])].slice(0, DOORS_MAX)
  }
  const ask = () => {
    if (!provider.wsconnected) return
    // A provider disconnects if one message takes 30 seconds.
    const join = joining(bytes => provider.ws.onmessage({ data: bytes.buffer }))
    provider.messageHandlers[PIECE] = (_answer, message) => join(message.arr)
    for (const type of [DOORS, PIECE]) provider.ws.send(new Uint8Array([type]))
  }
  provider.on('status', ask)
  provider.on('connection-close', () => { provider.serverUrl = doors[(doors.indexOf(provider.serverUrl) + 1) % doors.length] })
  ask()
}
