// Starts browsers and peers on the hosts of the laboratory, and joins them by offer and answer.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { chromium, firefox } from 'playwright-core'
import { firefoxOptions } from '../../lib/browsers.mjs'
import { Child, endAll } from '../../lib/children.mjs'
import { driver } from '../../lib/java.mjs'
import { inNamespace } from '../../lib/starling.mjs'

/** Playwright answers all requests to this origin itself. */
export const ORIGIN = 'https://pages.example'

const browsers = new Map()
let bundle
let lastId = 0

/** Returns a function that computes its value at the first call. */
export function lazy (compute) {
  let value
  return () => (value ??= compute())
}

export const inHost = (host, command, ...args) => execFileSync(...inNamespace(host, command, args), { encoding: 'utf8', stdio: 'pipe' })

/** Returns a script that starts, on a host, the browser that an environment variable names. */
function wrapper (host, variable) {
  const path = join(process.env.WORK, `${variable}-${host}`)
  writeFileSync(path, `#!/bin/sh\nexec ip netns exec ${host} "$${variable}" "$@"\n`, { mode: 0o755 })
  return path
}

async function newProfile (key, launch) {
  if (!browsers.has(key)) browsers.set(key, launch())
  return (await browsers.get(key)).newContext()
}

/** Returns a new profile of the Chromium that runs on a host with the given extra arguments. */
export const profile = (host, ...args) => newProfile([host, ...args].join(' '), () =>
  chromium.launch({ executablePath: wrapper(host, 'CHROMIUM'), args: ['--no-sandbox', '--disable-dev-shm-usage', ...args] }))

/** Returns a new profile of the Firefox that runs on a host. */
export const firefoxProfile = host => newProfile(`firefox ${host}`, async () => {
  // Firefox is controlled through a port on its host's loopback interface, so that port is forwarded from this namespace.
  const forwarder = createServer(socket => {
    const pipe = spawn(...inNamespace(host, process.execPath, ['-e', `process.stdin.pipe(net.connect(${port}, '127.0.0.1').setNoDelay()).pipe(process.stdout)`]))
    socket.setNoDelay().on('error', () => pipe.kill()).pipe(pipe.stdin.on('error', () => socket.destroy()))
    pipe.stdout.pipe(socket)
  }).unref()
  await once(forwarder.listen(0, '127.0.0.1'), 'listening')
  const { port } = forwarder.address()
  return firefox.launch({ ...firefoxOptions(wrapper(host, 'FIREFOX')), ignoreDefaultArgs: ['--remote-debugging-port=0'], args: [`--remote-debugging-port=${port}`] })
})

/** Opens the test page. `page.call(name, argument)` calls one of the functions in page.mjs. */
export async function testPage (host, { args = [], origin = ORIGIN } = {}) {
  bundle ??= buildSync({ entryPoints: ['page.mjs'], bundle: true, write: false, logLevel: 'error' }).outputFiles[0].text
  const page = await (await profile(host, ...args)).newPage()
  if (process.env.EVIDENCE_VERBOSE) page.on('console', message => console.error(`  page: ${message.text()}`))
  await page.route(`${origin}/`, route => route.fulfill({ contentType: 'text/html', body: '<!doctype html><title>test</title>' }))
  await page.goto(origin)
  await page.addScriptTag({ content: bundle })
  page.call = (name, argument) => page.evaluate(([name, argument]) => window[name](argument), [name, argument])
  return page
}

async function ready (child) {
  await child.heard('ready')
  return child
}

export const channelsHost = (host, settings = {}, jvm = undefined) =>
  ready(new Child('ChannelsHost', ...inNamespace(host, ...driver('ChannelsHost', settings, jvm))))

export const nodeHost = (host, script, settings = {}) =>
  ready(new Child(script, ...inNamespace(host, process.execPath, [script, JSON.stringify(settings)])))

/** Gives a connection its number, and returns the description with which the peer responds to the command. */
export async function describe (peer, command, fields = {}, id = ++lastId) {
  peer.tell(command, { id, ...fields })
  return peer.heard('description', report => report.id === id)
}

/** Connects a page with a peer, and returns the number of the connection. */
export async function connect (page, peer, { pageOffers = true, ...options } = {}) {
  const id = ++lastId
  if (pageOffers) {
    const { sdp } = await describe(peer, 'answer', { sdp: await page.call('offer', { id, ...options }) }, id)
    await page.call('accept', { id, sdp })
  } else {
    const { sdp } = await describe(peer, 'offer', {}, id)
    peer.tell('accept', { id, sdp: await page.call('answer', { id, sdp, ...options }) })
  }
  return id
}

/** Runs `body` while a host loses the given percentage of its UDP datagrams in each direction. */
export async function withLoss (host, percent, body) {
  const chain = hook => `chain ${hook} { type filter hook ${hook} priority 0; meta l4proto udp numgen random mod 100 <= ${percent - 1} drop; };`
  inHost(host, 'nft', `table ip loss { ${chain('input')} ${chain('output')} }`)
  try {
    return await body()
  } finally {
    inHost(host, 'nft', 'delete table ip loss')
  }
}

export async function closeAll () {
  await Promise.all([...browsers.values()].map(async browser => (await browser).close()))
  await endAll()
}
