// @libp2p/http in this process against Starling's HTTP client and server in HttpHost.java. Started by ./run.
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { http } from '@libp2p/http'
import { tcp } from '@libp2p/tcp'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { deepStrictEqual as equal } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { request } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { check, finish, require } from '../../../lib/checks.mjs'
import { endAll } from '../../../lib/children.mjs'
import { driver } from '../../../lib/java.mjs'
import { Host } from '../peers.mjs'

const TIMEOUT_MS = 60_000
const PING = '/http-ping/1'
const LARGE = randomBytes(1 << 20)

const js = await createLibp2p({
  addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
  transports: [tcp()],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  services: { http: http() }
})
const web = js.services.http
const starling = await new Host('starling', 'starling', ...driver('HttpHost', {})).ready()
const toStarling = multiaddr(starling.addrs[0])
const toJs = js.getMultiaddrs()[0].toString()

const sameBytes = (actual, expected) =>
  require(Buffer.from(actual).equals(expected), `${actual.byteLength} bytes differ from the ${expected.length} that were sent`)
const within = init => ({ ...init, signal: AbortSignal.timeout(TIMEOUT_MS) })
const at = path => toStarling.encapsulate(`/http-path/${encodeURIComponent(path)}`)

await check('js → starling: the well-known resource', async () => {
  equal(await web.getSupportedProtocols(toStarling, within()), { '/echo/1': { path: '/echo' }, [PING]: { path: `${PING}/` } })
})

await check(`js → starling: ${PING}`, async () => {
  const body = randomBytes(32)
  const response = await web.fetchProtocol(toStarling, PING, within({ method: 'POST', body }))
  equal([response.status, response.headers.get('content-type')], [200, 'application/octet-stream'])
  sameBytes(await response.arrayBuffer(), body)
})

await check('js → starling: the caller\'s peer id, and a path in http-path', async () => {
  equal(await (await web.fetch(at('who/a b'), within())).text(), `${js.peerId} /a b`)
})

for (const [path, framing] of [['echo', 'a length'], ['chunked', 'chunks']]) {
  await check(`js → starling: headers and 1 MiB, returned with ${framing}`, async () => {
    const response = await web.fetch(at(path), within({ method: 'POST', body: LARGE, headers: { 'X-Bird': 'swift' } }))
    equal([response.headers.get('x-bird'), response.headers.has('transfer-encoding')], ['swift', path === 'chunked'])
    sameBytes(await response.arrayBuffer(), LARGE)
  })
}

// fetch writes chunk sizes in decimal, so only chunks of up to nine bytes are valid.
await check('js → starling: a chunked request from fetch', async () => {
  const body = ReadableStream.from([Buffer.from('swift '), Buffer.from('swallow')])
  equal(await (await web.fetch(at('echo'), within({ method: 'POST', body }))).text(), 'swift swallow')
})

await check('js → starling: a chunked request from node:http through the agent', async () => {
  const upload = request(within({ host: 'starling', path: '/chunked', method: 'POST', agent: web.agent(toStarling) }))
  upload.write(LARGE)
  upload.end()
  const [response] = await once(upload, 'response')
  sameBytes(await buffer(response), LARGE)
})

await check('js → starling: an unknown path', async () => {
  equal((await web.fetch(at('none'), within())).status, 404)
})

const echo = withLength => ({
  method: ['POST'],
  handler: async incoming => {
    const body = await incoming.arrayBuffer()
    const headers = { 'X-Bird': incoming.headers.get('x-bird') ?? 'none', ...withLength ? { 'Content-Length': body.byteLength } : {} }
    return new Response(body, { headers })
  }
})
web.handle(PING, echo(true))
web.handle('/echo/1', { path: '/echo/length', ...echo(true) })
web.handle('/echo/2', { path: '/echo/eof', ...echo(false) })
web.handle('/url/1', { path: '/url', handler: incoming => new Response(incoming.url) })

async function fetchFromJs (path, more = {}) {
  const { status, headers, body } = await starling.call('fetch', { to: `multiaddr:${toJs}/http-path/${path}`, ...more })
  return { status, headers: new Headers(headers), body: Buffer.from(body, 'base64') }
}

await check('starling → js: the well-known resource', async () => {
  const { paths } = await starling.call('protocols', { to: toJs })
  equal(paths, { '/echo/1': '/echo/length', '/echo/2': '/echo/eof', '/url/1': '/url', [PING]: PING })
})

await check(`starling → js: ${PING}, 20 times`, async () => {
  for (let i = 0; i < 20; i++) require((await starling.call('ping', { to: toJs })).ns > 0, 'the round trip took no time')
})

await check('starling → js: the host and the query', async () => {
  const url = new URL((await fetchFromJs('url?q=a%20b')).body.toString())
  require(url.hostname.startsWith('k51'), `the host ${url.hostname} is not a peer id in base36`)
  equal(url.searchParams.get('q'), 'a b')
})

for (const framing of ['length', 'eof']) {
  await check(`starling → js: headers and 1 MiB, returned with framing by ${framing}`, async () => {
    const { status, headers, body } = await fetchFromJs(`echo%2F${framing}`, { body: LARGE.toString('base64') })
    equal([status, headers.get('x-bird'), headers.has('content-length')], [200, 'swift', framing === 'length'])
    sameBytes(body, LARGE)
  })
}

await check('starling → js: an unknown path', async () => {
  equal((await fetchFromJs('none')).status, 404)
})

await check('Starling reported no errors', () => equal(starling.errors, []))

await endAll()
await js.stop()
finish()
