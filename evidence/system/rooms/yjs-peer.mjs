// y-websocket on Node.js. Its arguments are the server and the room, and it takes commands as JSON lines.
import { createInterface } from 'node:readline'
import WebSocket from 'ws'
import { WebsocketProvider } from 'y-websocket'
import * as Y from 'yjs'

const doc = new Y.Doc(), provider = new WebsocketProvider(process.argv[2], process.argv[3], doc, { WebSocketPolyfill: WebSocket, disableBc: true })
const report = fields => console.log(JSON.stringify(fields))

const commands = {
  status: () => report({ report: 'status', delta: doc.getText('quill').toDelta(), people: provider.awareness.getStates().size }),
  // Writes markup and values of the wrong types wherever the room's page reads.
  writeMalformed ({ markup }) {
    const unprintable = { toString: 1, valueOf: 1 }
    provider.awareness.setLocalState({ user: { name: { toString: 1 }, color: 'red;background:url(http://127.0.0.1/)' }, chat: [markup] })
    provider.awareness.setLocalStateField('user', { name: unprintable, color: unprintable })
    doc.getArray('chat').push([{ from: markup, text: markup, at: 'never' }, 7, null, { text: null },
      { from: unprintable, text: '', at: unprintable, id: unprintable, after: unprintable }])
    doc.getArray('board').push([[markup, 1, 2, 3, 4], 'x', [1, 2, 3, 4, null]])
  },
  leave: () => provider.destroy()
}

report({ report: 'ready' })
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line)
  commands[command.command](command)
}
process.exit(0)
