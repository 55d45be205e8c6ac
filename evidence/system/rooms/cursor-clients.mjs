// The clients of RoomLatencyBenchmark that have no browser. The arguments are the first client's number and a URL for each client.
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import WebSocket from 'ws'
import { MovingCursor } from './moving-cursor.mjs'

const POSITIONS = 64, MESSAGES_PER_ACKNOWLEDGEMENT = 3
const report = fields => console.log(JSON.stringify(fields))

async function join (url, number) {
  const socket = new WebSocket(url.replace('http', 'ws')), cursor = new MovingCursor(number, bytes => socket.send([POSITIONS, ...bytes]))
  let messages = 0
  socket.on('message', message => {
    if (message[0] !== POSITIONS) return
    if (++messages % MESSAGES_PER_ACKNOWLEDGEMENT === 0) socket.send([POSITIONS])
    for (let i = 2, left = message[1]; left > 0; left--, i += 7) {
      // This skips to the last byte of the client's number.
      while (message[i] > 127) i++
      cursor.receive(message.subarray(i + 2))
    }
  })
  await once(socket, 'open')
  socket.send([POSITIONS])
  // This is the awareness update of one client, whose number and clock are below 128.
  const state = `{"user":{"name":"p${number}"}}`
  socket.send([1, state.length + 4, 1, number + 1, 1, state.length, ...Buffer.from(state)])
  return cursor
}

const cursors = await Promise.all(process.argv.slice(3).map((url, i) => join(url, Number(process.argv[2]) + i)))
report({ report: 'ready' })
for await (const line of createInterface({ input: process.stdin })) {
  const { startMs, ms, intervalMs } = JSON.parse(line)
  report({ report: 'moved', cursors: await Promise.all(cursors.map(cursor => cursor.move(startMs, ms, intervalMs))) })
}
process.exit(0)
