// cursor-chat over y-websocket, with Starling's failover. The query parameter "at" names the first server.
import { initCursorChat } from 'cursor-chat'
import { WebsocketProvider } from 'y-websocket'
import * as Y from 'yjs'

const at = new URL(location).searchParams.get('at'), { findNext } = await import(`${at}/-/next.js`)
const doc = new Y.Doc(), provider = new WebsocketProvider(at.replace('http', 'ws'), 'hall', doc)
findNext(provider)
initCursorChat('hall', { yDoc: doc })
Object.assign(window, { doc, provider })
