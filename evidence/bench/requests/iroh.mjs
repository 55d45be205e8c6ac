// An echo on a new stream of iroh's Node.js binding, without relays or discovery.
import { createRequire } from 'node:module'

const { Endpoint, EndpointAddr, EndpointId, RelayMode } = createRequire(import.meta.url)('@number0/iroh')
const ALPN = [...Buffer.from('echo/1')]
const SOCKET = '127.0.0.1:4000'
const BYTES_MAX = 1024

// This reference keeps the native endpoint from being collected.
let endpoint

function bind (socket) {
  const builder = Endpoint.builder()
  builder.applyMinimal()
  builder.relayMode(RelayMode.disabled())
  builder.alpns([ALPN])
  builder.bindAddr(socket)
  return builder.bind()
}

async function respond ({ send, recv }) {
  await send.writeAll(await recv.readToEnd(BYTES_MAX))
  await send.finish()
}

export async function serve () {
  endpoint = await bind(SOCKET)
  endpoint.acceptNext().then(async incoming => {
    const connection = await (await incoming.accept()).connect()
    for (;;) respond(await connection.acceptBi())
  })
  return endpoint.id().toString()
}

export async function connect (id) {
  endpoint = await bind('127.0.0.1:0')
  const connection = await endpoint.connect(new EndpointAddr(EndpointId.fromString(id), null, [SOCKET]), ALPN)
  return async request => {
    const { send, recv } = await connection.openBi()
    await send.writeAll(Array.from(request))
    await send.finish()
    return Buffer.from(await recv.readToEnd(BYTES_MAX))
  }
}
