// The server of pages/dot.html. It broadcasts positions in batches, because a message for each would be the browser's main work.
import { WebSocketServer } from 'ws'

const BATCH_MS = 10
const server = new WebSocketServer({ host: '127.0.0.1', port: 0 }), waiting = []

setInterval(() => {
  const batch = Buffer.concat(waiting.splice(0))
  if (batch.length) server.clients.forEach(client => client.send(batch))
}, BATCH_MS)
server.on('connection', client => client.on('message', position => waiting.push(position)))
server.on('listening', () => console.log(JSON.stringify({ report: 'ready', port: server.address().port })))
