// The checks of `run`, which has created the hosts.
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { check, finish, quick, require, skip } from '../../lib/checks.mjs'
import { Child } from '../../lib/children.mjs'
import { inNamespace, Running, runForJson, runStarling } from '../../lib/starling.mjs'
import { until } from '../../lib/waiting.mjs'
import { checkRooms } from './rooms.mjs'
import { channelsHost, closeAll, connect, describe, inHost, lazy, nodeHost, testPage, withLoss } from './tools.mjs'

const filter = process.argv[2] ?? ''
const quickTest = (name, body) => name.includes(filter) && check(name, body)
const test = (name, body) => !quick && quickTest(name, body)
const isDirect = address => address.includes('/webrtc-direct/') && address.startsWith('/ip4/11.')

const page = lazy(() => testPage('web'))
const symmetricPage = lazy(() => testPage('websym'))
const publicChannels = lazy(() => channelsHost('star'))

async function startHost (port) {
  const host = new Running('star', 'host', '--listen', `/ip4/0.0.0.0/udp/${port}/webrtc-direct`, '--echo', '--state', join(process.env.WORK, `state-${port}`))
  return Object.assign(host, { address: (await host.heard('listening')).addrs.find(isDirect) })
}
const directHost = lazy(() => startHost(4001))

const seed = lazy(async () => {
  const { relay, webrtc, turn } = await new Running('seed', 'seed', '--listen', '11.0.0.1:9001', '--all').heard('listening')
  return { relay: relay[0], webrtc: webrtc[0], turn, url: `turn:${turn.username}:${turn.credential}@11.0.0.1:3478` }
})

async function echoByCommand (host, address, bytes, ...args) {
  const input = Buffer.from(Array.from({ length: bytes }, (_, i) => i % 251))
  const { code, out, err } = await runStarling(['call', address, '/echo/1.0.0', ...args], { namespace: host, input })
  require(code === 0 && out.equals(input), `exit code ${code} with ${out.length} of ${bytes} bytes: ${err}`)
}

// ---- webrtc-direct

await quickTest('direct: js-libp2p in Chromium identifies, pings and echoes 1 MiB', async () => {
  const [browser, { address }] = await Promise.all([page(), directHost(), publicChannels()])
  const { agent } = await browser.call('libp2p', { address })
  require(agent.includes('starling'), `the agent is ${agent}`)
})

await test('direct: Chromium opens 200 streams one after another', async () =>
  (await page()).call('libp2p', { address: (await directHost()).address, bytes: 100, streams: 200 }))

await test('direct: Chromium connects by v2 while it forbids changes to its offer', async () => {
  const hash = Buffer.from(/certhash\/u([^/]+)/.exec((await directHost()).address)[1], 'base64url').subarray(2)
  const strict = await testPage('web', { args: ['--force-fieldtrials=WebRTC-NoSdpMangleUfrag/Enabled/'] })
  const bytes = await strict.call('dialV2', { ip: '11.0.0.2', port: 4001, fingerprint: hash.toString('hex').match(/../g).join(':') })
  require(bytes === 37, `the first Noise message has ${bytes} bytes with its framing`)
})

await test('direct: the address is the same after a restart', async () => {
  const first = await startHost(4002)
  await first.terminate()
  const second = await startHost(4002)
  await second.terminate()
  require(first.address === second.address, `${first.address} became ${second.address}`)
})

await test('direct: js-libp2p on Node.js dials Starling, and Starling dials it', async () => {
  const js = await nodeHost('other', 'js-peer.mjs', { listen: ['/ip4/11.0.0.3/udp/4003/webrtc-direct'] })
  const { failure } = await js.ask('exercise', { address: (await directHost()).address, streams: 3 }, 'exercised', 70_000)
  require(!failure, failure)
  await echoByCommand('home', (await js.heard('ready')).addresses.find(isDirect), 1 << 20)
  await js.quit()
})

async function kubo () {
  Object.assign(process.env, { IPFS_PATH: join(process.env.WORK, 'ipfs'), IPFS_TELEMETRY: 'off' })
  const ipfs = (...args) => inHost('other', 'timeout', '60', 'ipfs', ...args)
  // The profile `test` removes the bootstrap peers and every other use of public servers.
  ipfs('init', '--profile', 'test')
  ipfs('config', '--json', 'Addresses.Swarm', '["/ip4/11.0.0.3/udp/4001/webrtc-direct"]')
  const daemon = new Child('Kubo', ...inNamespace('other', 'ipfs', ['daemon']))
  try {
    await daemon.heard('error', line => line.message.includes('Daemon is ready'))
    const host = await directHost()
    const { ID, Addresses } = JSON.parse(ipfs('id'))
    ipfs('swarm', 'connect', host.address)
    require(/Average latency/.test(ipfs('ping', '-n', '2', host.address.split('/').pop())), 'Kubo cannot ping Starling')
    await host.heard('identified', event => event.peerId === ID)
    const address = Addresses.find(isDirect)
    const { lines, err } = await runForJson(['identify', address], { namespace: 'home' })
    require(JSON.stringify(lines).includes('kubo'), `identify failed: ${err}`)
    require((await runStarling(['ping', address, '--count', '2'], { namespace: 'home' })).code === 0, 'Starling cannot ping Kubo')
    // Kubo forwards a local port to the echo service, which moves data in bulk through pion.
    ipfs('config', '--json', 'Experimental.Libp2pStreamMounting', 'true')
    ipfs('p2p', 'forward', '--allow-custom-protocol', '/echo/1.0.0', '/ip4/127.0.0.1/tcp/7000', host.address.replace(/.*(?=\/p2p\/)/, ''))
    inHost('other', process.execPath, '-e', `
      const data = require('crypto').randomBytes(8 << 20), parts = []
      let left = data.length
      const socket = require('net').connect(7000, '127.0.0.1').on('close', () => process.exit(2)).on('data', part => {
        parts.push(part)
        if ((left -= part.length) <= 0) process.exit(Buffer.concat(parts).equals(data) ? 0 : 1)
      })
      socket.write(data)
      setTimeout(() => process.exit(3), 60_000)`)
  } finally {
    await daemon.terminate()
  }
}
if (quick || spawnSync('ipfs', ['version']).status === 0) await test('direct: Kubo dials Starling, and Starling dials Kubo', kubo)
else skip('direct: Kubo', 'neither ipfs nor micromamba is installed')

await test('direct: commands that do not use WebRTC load none of its classes', async () => {
  const log = join(process.env.WORK, 'classes')
  process.env._JAVA_OPTIONS = `-Xlog:class+load:file=${log}-%p`
  const host = new Running('star', 'host', '--echo')
  const others = [new Running('star', 'seed', '--relay'), new Running('star', 'cursors', '--port', '0')]
  try {
    await Promise.all([others[0].heard('listening'), others[1].heard('page')])
    await echoByCommand('star', (await host.heard('listening')).addrs[0], 10)
  } finally {
    delete process.env._JAVA_OPTIONS
    await Promise.all([host, ...others].map(command => command.terminate()))
  }
  const loaded = inHost('star', 'sh', '-c', `grep -ho 'dev[.]starling[.][a-z]*' '${log}'-* | sort -u`)
  require(loaded.includes('.swarm') && !/[.](webrtc|datachannel|dtls|sctp|ice|sdp)$/m.test(loaded), `they load ${loaded}`)
})

// ---- plain data channels

await quickTest('channels: Chromium offers, echoes messages of 256 KiB, closes a channel and then the connection', async () => {
  const [browser, peer] = await Promise.all([page(), publicChannels()])
  const id = await connect(browser, peer, { media: true })
  await browser.call('echo', { id })
  await browser.call('hangUp', { id })
  const { code, message } = await peer.heard('ended', report => report.id === id)
  require(code === 'CLOSED', message)
})

await quickTest('channels: Starling offers and opens an unreliable channel', async () => {
  const [browser, peer] = await Promise.all([page(), publicChannels()])
  const id = await connect(browser, peer, { pageOffers: false })
  peer.tell('open', { id, label: 'game', reliable: false })
  const channel = JSON.stringify(await browser.call('incoming', { id }))
  require(channel === '{"label":"game","ordered":false,"maxRetransmits":0}', channel)
})

await test('channels: the .local name of Chromium is the only candidate of either side', async () => {
  const [browser, peer] = await Promise.all([testPage('beside'), channelsHost('lan')])
  const offer = await browser.call('offer', { id: 'lan' })
  require(/a=candidate:.* \S+\.local /.test(offer) && !offer.includes('192.168.7.'), `Chromium does not hide its address: ${offer}`)
  const { sdp } = await describe(peer, 'answer', { sdp: offer })
  await browser.call('accept', { id: 'lan', sdp: sdp.replace(/a=candidate:.*\r\n/g, '') })
  await browser.call('echo', { id: 'lan', count: 1 })
  await peer.quit()
})

await test('channels: Chromium uses an RSA certificate, as DTLS server and as client', async () => {
  const [browser, peer] = await Promise.all([page(), publicChannels()])
  for (const pageOffers of [true, false]) {
    const id = await connect(browser, peer, { pageOffers, rsa: true })
    await browser.call('echo', { id, count: 1 })
  }
})

await test('channels: at 20 % loss, unreliable messages are skipped and reliable ones all arrive', async () => {
  const [browser, peer] = await Promise.all([page(), publicChannels()])
  const id = await connect(browser, peer)
  await browser.call('echo', { id, count: 1 })
  return withLoss('star', 20, async () => {
    const numbers = await browser.call('numbers', { id, count: 200, options: { maxRetransmits: 0 } })
    require(numbers.length > 20 && numbers.length < 190, `${numbers.length} of 200 messages came back`)
    require(numbers.every((number, i) => i === 0 || number > numbers[i - 1]), `the order is ${numbers}`)
    await browser.call('echo', { id, count: 10, bytes: 3000 })
    return `${numbers.length} of 200 came back`
  })
})

for (const initiator of [true, false]) {
  await quickTest(`channels: simple-peer ${initiator ? 'offers' : 'answers'}`, async () => {
    const [browser, peer] = await Promise.all([testPage('web'), publicChannels()])
    const signal = description => browser.evaluate(description => window.simple.signal(description), description)
    let described
    await browser.exposeFunction('signalled', async ({ type, sdp, candidate }) => {
      if (type === 'offer') await signal({ type: 'answer', sdp: (await (described = describe(peer, 'answer', { sdp }))).sdp })
      else if (type === 'answer') peer.tell('accept', { id: (await described).id, sdp })
      else if (candidate) peer.tell('candidate', { id: (await described).id, candidate: candidate.candidate })
    })
    await browser.call('simplePeer', { initiator })
    if (!initiator) {
      const { id, sdp } = await (described = describe(peer, 'offer'))
      peer.tell('open', { id, label: 'simple' })
      await signal({ type: 'offer', sdp })
    }
    require(await browser.evaluate(() => window.simpleEcho) === 'hello', 'the echo differs')
  })
}

await quickTest('channels: libdatachannel offers, and answers', async () => {
  const [peer, other] = await Promise.all([publicChannels(), nodeHost('other', 'datachannel-host.mjs')])
  for (const [offerer, answerer] of [[other, peer], [peer, other]]) {
    const { id, sdp } = await describe(offerer, 'offer')
    offerer.tell('accept', { id, sdp: (await describe(answerer, 'answer', { sdp }, id)).sdp })
    const text = 'x'.repeat(100_000)
    require((await other.ask('probe', { id, text }, 'probed')).text === text, 'the echo differs')
  }
})

for (const [browser, host, relayed] of [[page, 'home', false], [symmetricPage, 'homesym', true]]) {
  const path = relayed ? 'two symmetric NATs by TURN' : 'two cone NATs directly'

  await test(`channels: Chromium and Starling cross ${path}`, async () => {
    const { turn } = await seed()
    const peer = await channelsHost(host, { turn: { ...turn, address: '11.0.0.1:3478' } })
    for (const pageOffers of [true, false]) {
      const id = await connect(await browser(), peer, { pageOffers, iceServers: [{ urls: 'stun:11.0.0.1:3478' }] })
      await (await browser()).call('echo', { id, count: 2 })
      await until(`a ${relayed ? 'relayed' : 'direct'} path`, async () => (await peer.ask('status', { id }, 'status')).relayed === relayed)
    }
    await peer.quit()
  })

  await test(`signalled: js-libp2p in Chromium reaches Starling through the seed and crosses ${path}`, async () => {
    const { relay, url } = await seed()
    const peer = new Running(host, 'host', '--echo', '--bootstrap', relay, '--webrtc', relayed ? url : 'stun:11.0.0.1:3478')
    const forBrowsers = address => isDirect(address) && address.includes('/p2p-circuit/webrtc/')
    const address = (await peer.heard('reached', event => event.addrs.some(forBrowsers))).addrs.find(forBrowsers)
    const { limited } = await (await browser()).call('libp2p', { address, iceServers: [{ urls: 'stun:11.0.0.1:3478' }] })
    require(!limited, 'the connection is the relayed one')
    await peer.heard('connection', event => event.state === 'open' && event.address.endsWith('/webrtc'))
    await peer.terminate()
  })
}

await test('signalled: Starling dials js-libp2p in Chromium', async () => {
  const { webrtc } = await seed()
  const address = await (await page()).call('libp2pListen', { relay: webrtc, iceServers: [{ urls: 'stun:11.0.0.1:3478' }] })
  const peer = new Running('home', 'host', '--bootstrap', address, '--webrtc', 'stun:11.0.0.1:3478')
  await peer.heard('connection', event => event.state === 'open' && event.address.endsWith('/webrtc'))
  await peer.terminate()
})

await checkRooms(test, quickTest, seed)

await closeAll()
finish()
