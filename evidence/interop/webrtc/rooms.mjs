// Checks `starling cursors` as a member of a y-webrtc room, and with its exported page and calls across NATs.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { require } from '../../lib/checks.mjs'
import { Running, runStarling } from '../../lib/starling.mjs'
import { until } from '../../lib/waiting.mjs'
import { lazy, nodeHost, ORIGIN, profile, testPage } from './tools.mjs'

const FAKE_MEDIA = ['--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream']
const TIMEOUT = { timeout: 60_000 }
const work = name => join(process.env.WORK, name)

/** Opens the exported page on a host. `page.requests` lists the URLs that it has requested. */
async function visit (host, link) {
  const page = Object.assign(await (await profile(host, ...FAKE_MEDIA)).newPage(), { requests: [], errors: [] })
  page.on('request', request => page.requests.push(request.url().replace(/#.*/, '')))
  if (process.env.EVIDENCE_VERBOSE) page.on('console', message => console.error(`  page: ${message.text()}`))
  page.on('pageerror', error => page.errors.push(error.message))
  await page.route(`${ORIGIN}/room/*`, route =>
    route.fulfill({ path: join(work('site'), new URL(route.request().url()).pathname.slice('/room/'.length) || 'index.html') }))
  await page.goto(link)
  return page
}

async function enter (host, link) {
  const page = await visit(host, link)
  await page.waitForFunction(() => window.starlingRoom?.connected, null, { timeout: 30_000 })
    .catch(async () => require(false, `the page on ${host} shows "${await page.textContent('#status')}" ${page.errors}`))
  return page
}

const shows = (page, selector, text) =>
  page.waitForFunction(([selector, text]) => {
    const element = document.querySelector(selector)
    return (element.value ?? element.textContent).includes(text)
  }, [selector, text], TIMEOUT)

/** Returns, for each link of a page's call, the received media and whether the path uses TURN. */
const callStatistics = page => page.evaluate(() => Promise.all([...window.starlingCall?.links.values() ?? []].map(async ({ connection }) => {
  const all = await connection.getStats(), list = [...all.values()]
  const inbound = kind => list.find(entry => entry.type === 'inbound-rtp' && entry.kind === kind) ?? {}
  const pair = all.get(list.find(entry => entry.type === 'transport')?.selectedCandidatePairId) ?? {}
  const ends = [pair.localCandidateId, pair.remoteCandidateId].map(id => all.get(id))
  return { frames: inbound('video').framesDecoded, packets: inbound('audio').packetsReceived, relayed: ends.some(end => end?.address === '11.0.0.1') }
})))

async function keepsTheDocument (signaling, password, ...options) {
  const peer = new Running('other', 'cursors', 'notes', ...options)
  await peer.heard('page')
  // A page from an http origin may use a signalling server without TLS.
  const member = async () => {
    const page = await testPage('web', { origin: 'http://localhost', args: ['--disable-features=LocalNetworkAccessChecks'] })
    await page.call('joinYjs', { room: 'notes', signaling, password })
    await page.waitForFunction(() => [...window.provider.room?.webrtcConns.values() ?? []].some(link => link.synced), null, TIMEOUT)
    return page
  }
  const first = await member()
  await first.evaluate(() => new Promise(resolve => {
    window.text.insert(0, 'kept by the peer')
    // The channel is ordered, so the response to a later sync request (step 1, with an empty state) confirms the edit.
    const [{ peer }] = window.provider.room.webrtcConns.values()
    peer.on('data', data => new TextDecoder().decode(data).includes('kept by the peer') && resolve())
    peer.send(Uint8Array.of(0, 0, 1, 0))
  }))
  await first.context().close()
  const second = await member()
  await second.waitForFunction(() => window.text.toString() === 'kept by the peer', null, TIMEOUT)
  await second.context().close()
  await peer.terminate()
}

export async function checkRooms (test, seed) {
  writeFileSync(work('secret'), 'hunter2\n', { mode: 0o600 })

  await test('y-webrtc: a member keeps the document, with its own signalling server', () =>
    keepsTheDocument('ws://11.0.0.3:8800', undefined, '--origin', '*', '--y-webrtc'))

  await test("y-webrtc: a member keeps the document, with y-webrtc's signalling server and a password", async () => {
    const server = await nodeHost('star', 'signalling-server.mjs')
    await keepsTheDocument('ws://11.0.0.2:4444', 'hunter2', '--secret-file', work('secret'), '--y-webrtc', 'ws://11.0.0.2:4444')
    await server.kill()
  })

  const cursors = async () => {
    const peer = new Running('home', 'cursors', 'our kitchen', '--bootstrap', (await seed()).relay, '--static-url', `${ORIGIN}/room/`,
      '--secret-file', work('secret'), '--state', work('cursors'))
    return Object.assign(peer, { link: (await peer.heard('invitation')).url })
  }
  const room = lazy(async () => {
    const { code, err } = await runStarling(['cursors', '--export', work('site')])
    require(code === 0, err)
    const peer = await cursors()
    const [cone, symmetric] = [await enter('web', peer.link), await enter('websym', peer.link)]
    return { peer, cone, symmetric }
  })

  await test('rooms: the exported page joins a peer behind a NAT, from a cone NAT and from a symmetric one', async () => {
    const { peer, cone, symmetric } = await room()
    await peer.heard('people', event => event.browsers === 2)
    await cone.fill('#text', 'hello from the cone NAT')
    await shows(symmetric, '#text', 'hello from the cone NAT')
    // This update exceeds the size of one message in both directions.
    await symmetric.evaluate(async () => (await window.starlingRoom.document()).getMap('test').set('long', 'x'.repeat(400_000)))
    await until('the long update', () => cone.evaluate(async () => (await window.starlingRoom.document()).getMap('test').has('long')))
    const foreign = cone.requests.filter(url => !/^https:\/\/pages\.example\/room\/[a-z.-]*$/.test(url))
    require(foreign.length === 0 && !peer.link.includes('hunter2'), `the page requested ${foreign}`)
  })

  await test('rooms: a call carries audio and video, directly between cone NATs and by TURN to a symmetric one', async () => {
    const { peer, cone, symmetric } = await room()
    // The third participant uses the page that the peer serves itself.
    const third = await enter('home', 'http://localhost:8800/our%20kitchen#hunter2')
    const pages = [cone, symmetric, third]
    await peer.heard('people', event => event.browsers === 3)
    for (const page of pages) await page.click('#call', TIMEOUT)
    for (const [page, relayed] of [[cone, 1], [symmetric, 2], [third, 1]]) {
      let links
      await until('media on two links', async () => {
        links = await callStatistics(page)
        return links.length === 2 && links.every(link => link.frames > 5 && link.packets > 20) && links.filter(link => link.relayed).length === relayed
      }, 90_000).catch(error => require(false, `${error.message}: ${JSON.stringify(links)} ${page.errors}`))
    }
    mkdirSync('target', { recursive: true })
    await cone.screenshot({ path: 'target/call.png', ...TIMEOUT })
    await third.click('#call', TIMEOUT)
    await until('the third tile to disappear', async () => await cone.locator('#tiles figure').count() === 2)
    await third.context().close()
    for (const page of [cone, symmetric]) await page.click('#call', TIMEOUT)
    require(pages.every(page => page.errors.length === 0), `errors: ${pages.flatMap(page => page.errors)}`)
  })

  await test('rooms: a participant without a camera is played, and the call outlasts a restart of the peer', async () => {
    const current = await room(), { cone, symmetric } = current
    await symmetric.evaluate(() => {
      const capture = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices)
      navigator.mediaDevices.getUserMedia = wanted => (wanted.video ? Promise.reject(new DOMException('', 'NotAllowedError')) : capture(wanted))
    })
    for (const page of [cone, symmetric]) await page.click('#call', TIMEOUT)
    const playedSeconds = () => cone.evaluate(() => [...window.starlingCall?.links.values() ?? []][0]?.tile.querySelector('video').currentTime ?? 0)
    await until('the remote audio to play', async () => await playedSeconds() > 0.5, 90_000)
    await shows(symmetric, '#calling', 'missing or not permitted')
    await symmetric.uncheck('#audio', TIMEOUT)
    await shows(cone, '#tiles', '(muted)')

    await current.peer.terminate()
    await cone.waitForFunction(() => window.starlingRoom.people.size === 1, null, TIMEOUT)
    const before = await playedSeconds()
    await until('the audio to continue', async () => await playedSeconds() > before + 1, 20_000)
    current.peer = await cursors()
    for (const page of [cone, symmetric]) {
      await page.waitForFunction(() => window.starlingRoom.connected, null, TIMEOUT)
      await page.click('#call', TIMEOUT)
    }
  })

  await test('rooms: a wrong key, a damaged link and an absent peer are explained, and the page returns after a restart', async () => {
    const { peer, cone } = await room()
    const other = await visit('web', peer.link.replace(/key=.*/, `key=${'A'.repeat(22)}`))
    await shows(other, '#status', 'the peer did not accept the invitation')
    await other.goto(`${ORIGIN}/room/#room=x`)
    await shows(other, '#status', 'needs a whole invitation link')
    await other.context().close()
    await peer.terminate()
    await shows(cone, '#status', 'the peer is not connected to the seed')
    const restarted = await cursors()
    require(restarted.link === peer.link, 'the link has changed')
    await cone.waitForFunction(() => window.starlingRoom.connected, null, TIMEOUT)
  })
}
