// Hosts as people start them: js-libp2p and Starling with their own limits.
import { require } from '../../lib/checks.mjs'
import { js, starling } from './peers.mjs'
import { Pair } from './scenarios.mjs'

const ANY = ['/ip4/127.0.0.1/tcp/0', '/ip4/127.0.0.1/tcp/0/ws']
const SINK = '/starling/pattern/sink/1.0.0'
const SIZES = [1000, 300_000, 3_000_000]

const options = security => ({ listen: ANY, security: [security], defaults: true })

/** @param check runs one check, as that of checks.mjs does, if its name is wanted */
export async function withDefaults (title, transport, security, check) {
  const named = (name, body) => check(`${title}: ${name}`, body)
  const listener = await js('listener', options(security)).ready()
  const dialer = await starling('dialer', options(security)).ready()
  const pair = new Pair(title, dialer, listener, { transport, security })
  if (!await named('connected', () => pair.connect())) return
  const peer = listener.peerId

  await named('20 pings at once', async () => {
    const { rttMs } = await dialer.call('pingsAtOnce', { peer, count: 20 })
    require(rttMs.length === 20, `${rttMs.length} answers`)
  })
  await named('12 protocols that are registered in a row become known', async () => {
    const add = Array.from({ length: 12 }, (_, i) => `/interop/row/${i}`)
    const since = listener.now
    await dialer.call('push', { add })
    await listener.heardSince(since, 'identified', ({ protocols }) => add.every(name => protocols.includes(name)))
  })
  await named('echo of 3 MiB', async () => {
    const { sent, received } = await dialer.call('echo', { peer, bytes: 3 << 20, inFlight: 1 << 20 }, 60_000)
    require(sent.sha256 === received.sha256, `${received.bytes} of ${sent.bytes} bytes came back`)
  })
  for (const bytes of SIZES) {
    await named(`${bytes} bytes, then the connection is closed`, async () => {
      const since = listener.now
      await dialer.call('write', { peer, protocol: SINK, bytes })
      await dialer.call('close', { peer })
      await whole(listener, since, bytes)
      await listener.heardSince(since, 'connection', ({ state }) => state === 'closed')
      await dialer.call('dial', { addr: listener.address(transport) })
    })
  }
  // A process more each time: once is enough.
  for (const end of transport === 'tcp' && security === 'noise' ? [true, false] : []) {
    await named(`3000000 bytes, then the process ends${end ? '' : ', without a word to the stream'}`, async () => {
      const leaver = await starling('leaver', options(security)).ready()
      await leaver.call('dial', { addr: listener.address(transport) })
      const since = listener.now
      await leaver.call('write', { peer, protocol: SINK, bytes: 3_000_000, end })
      await leaver.quit()
      await whole(listener, since, 3_000_000)
    })
  }
  await named('nothing went wrong inside', () => pair.quiet())
}

/** js-libp2p takes the end of a connection for that of its streams: only the number of bytes tells. */
async function whole (listener, since, bytes) {
  const got = await listener.heardSince(since, 'stream', ({ protocol }) => protocol === SINK)
  require(got.outcome === 'ended' && got.bytes === bytes, `${got.outcome} after ${got.bytes} of ${bytes} bytes`)
}

const LISTEN = { tcp: '/tcp/0', ws: '/tcp/0/ws', wss: '/tcp/0/tls/ws', quic: '/udp/0/quic-v1' }

/**
 * js-libp2p allows itself one ping at a time, and its connection monitor pings every ten seconds. If the monitor's ping is the
 * second one, js-libp2p aborts the connection.
 */
async function pinged (from, peer, count, dial) {
  for (let tries = 0; ; tries++) {
    try {
      return await from.call('ping', { peer, count })
    } catch (error) {
      if (tries === 20 || !/Too many outbound/.test(error.message)) throw error
      await new Promise(resolve => setTimeout(resolve, 500))
      await dial()
    }
  }
}

/**
 * What either kind does as the dialer and as the listener, each with its own limits.
 * @param pem the certificate for wss
 */
export async function eitherWay (title, dialing, listening, transport, pem, check) {
  const named = (name, body) => check(`${title}: ${name}`, body)
  const both = { security: ['noise'], defaults: true, quic: transport === 'quic', ...pem && { pem } }
  const listen = '/ip4/127.0.0.1' + LISTEN[transport]
  const listener = await listening('listener', { ...both, listen: [listen] }).ready()
  const dialer = await dialing('dialer', { ...both, listen: [] }).ready()
  const dial = to => dialer.call('dial', { addr: to.addrs[0] })
  const connect = async () => {
    const since = listener.now
    await dial(listener)
    await listener.heardSince(since, 'connection', ({ state }) => state === 'open')
  }
  if (!await named('connected', connect)) return
  for (const [from, to] of [[dialer, listener], [listener, dialer]]) {
    const peer = to.peerId
    await named(`ping by the ${from.name} (${from.kind})`, () => pinged(from, peer, 3, () => dial(listener)))
    await named(`30 streams at once by the ${from.name}`, async () => {
      const streams = async (...within) => {
        const { same } = await from.call('parallel', { peer, streams: 30, bytes: 50_000 }, ...within)
        require(same === 30, `${same} came back unchanged`)
      }
      if (transport !== 'quic') return streams()
      try {
        await streams(15_000)
      } catch (error) {
        // js-libp2p's monitor ends a connection on which its ping waits behind that stream.
        if (!/are over$|was aborted$|no connection to/.test(error.message)) throw error
        if (!/are over$/.test(error.message)) await connect().catch(() => {}) // It may still be there.
        await streams()
        return 'at the second attempt: an end of a stream was lost, which QUIC\'s library forgets now and then'
      }
    })
    await named(`64 MiB by the ${from.name}, then the connection is closed`, async () => {
      const since = to.now
      await from.call('write', { peer, protocol: SINK, bytes: 64 << 20 })
      // js-libp2p closes its socket once the kernel has the rest. What the other side says then, such as that its window is
      // open, makes that kernel reset the connection and throw the rest away: here all has to have come before.
      if (from.kind === 'js') await whole(to, since, 64 << 20)
      await from.call('close', { peer })
      if (from.kind !== 'js') await whole(to, since, 64 << 20)
      await to.heardSince(since, 'connection', ({ state }) => state === 'closed')
    })
    await connect()
  }
  await named('a listener that has begun anew on the same port is reached', async () => {
    await listener.quit()
    const address = listener.addrs[0].replace(/\/p2p\/[^/]+$/, '')
    const again = await listening('listener', { ...both, listen: [address] }).ready()
    await dialer.call('dial', { addr: address })
    await pinged(dialer, again.peerId, 1, () => dial(again))
  })
}

/** js-libp2p lets five new connections a second in from one address: each dial has to do with one. */
export async function tlsOnly (title, check) {
  const listener = await js('listener', options('tls')).ready()
  await check(`${title}: four dials in a row cost four connections`, async () => {
    const dialer = await starling('dialer', { ...options('noise'), security: ['noise', 'tls'] }).ready()
    await dialer.call('handshakes', { addr: listener.address('tcp'), count: 4 })
  })
}
