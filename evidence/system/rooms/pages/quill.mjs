// Quill with y-websocket. The query parameter "at" names the server.
import Quill from 'quill'
import { QuillBinding } from 'y-quill'
import { WebsocketProvider } from 'y-websocket'
import * as Y from 'yjs'

const doc = new Y.Doc(), provider = new WebsocketProvider(new URL(location).searchParams.get('at'), 'the plan', doc, { protocols: ['yjs'] })
const quill = new Quill('#editor')
Object.assign(window, { doc, provider, quill, binding: new QuillBinding(doc.getText('quill'), quill, provider.awareness) })
