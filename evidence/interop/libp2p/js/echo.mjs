// An echo on a new stream of js-libp2p, over TCP and Noise, for evidence/bench/requests.
import { multiaddr } from '@multiformats/multiaddr'
import { createHost } from './host.mjs'

const PROTOCOL = '/echo/1.0.0'

async function readAll (stream) {
  const pieces = []
  for await (const piece of stream) pieces.push(piece.subarray())
  return Buffer.concat(pieces)
}

export async function serve () {
  const host = await createHost({ listen: ['/ip4/127.0.0.1/tcp/0'] })
  await host.handle(PROTOCOL, async stream => {
    stream.send(await readAll(stream))
    await stream.close()
  }, { maxInboundStreams: 1000 })
  return String(host.getMultiaddrs()[0])
}

export async function connect (address) {
  const connection = await (await createHost({})).dial(multiaddr(address))
  return async request => {
    const stream = await connection.newStream(PROTOCOL)
    stream.send(request)
    const [response] = await Promise.all([readAll(stream), stream.close()])
    return response
  }
}
