// How long a cursor's way is among 20 who all move, at 5 peers, until a script has it: 'programs' have sockets alone, so that the time is the
// peers'; 'quiet' pages have room.js and draw nothing; 'pages' are those of 'starling cursors'; in 'mixed' two are such pages and the others
// programs, and the way from page to page counts: what somebody sees who does not have everybody's browser on his own machine.
// 'dot' is what the machine allows, without Starling: one server that only passes bytes on, and pages on which one dot glides.
// All cursors are in sight. Of pages it also says when the first frame towards the new place was made, and how many frames they drew.
// The processors that peers and Chromium have used tell whose time it is.
import { once } from 'node:events'
import fs from 'node:fs'
import os from 'node:os'
import WebSocket, { WebSocketServer } from 'ws'
import { bareBrowser } from './bare.mjs'
import { atEnd, check, finish, peers, site, sleep, until } from './tools.mjs'

const PEOPLE = 20, PEERS = 5, WARM_MS = 15000, MS = 8000, WANTED_MS = 20, TAKEN_AT_ONCE = 3
// A place says who and which: each has a column of the page, and goes down the part of it that the windows show, 16 pixels a step.
const APART = 12, STEPS = 16
const [rounds, everyMs, kinds] = [Number(process.argv[2] ?? 2), Number(process.argv[3] ?? 100), (process.argv[4] ?? 'programs,mixed,quiet,dot,pages').split(',')]

// The compositor moves the dot; the script has of a room what the measure needs.
const DOT = `<!doctype html><style>@keyframes glide { to { transform: translateX(300px) } }</style>
<div style="width: 9px; height: 9px; background: #000; animation: glide 2s linear infinite alternate"></div>
<script>
const socket = Object.assign(new WebSocket('ws://127.0.0.1:' + location.hash.slice(1)), { binaryType: 'arraybuffer' })
socket.onopen = () => window.starlingRoom = {
  people: { size: ${PEOPLE} },
  glimpse: (...bytes) => socket.send(new Uint8Array(bytes)),
  addEventListener: (_, heard) => socket.onmessage = ({ data }) => {
    for (let at = 0; at < data.byteLength; at += 5) heard({ detail: { bytes: new Uint8Array(data, at, 5) } })
  },
}
</script>`

/** Gives everybody the places that have come, some together: a message for each would be the browser's main work. */
async function bareServer(page) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 }), waiting = []
  const timer = setInterval(() => {
    const all = Buffer.concat(waiting.splice(0))
    if (all.length) server.clients.forEach(client => client.send(all))
  }, WANTED_MS / 2)
  server.on('connection', client => client.on('message', place => waiting.push(place)))
  atEnd(() => {
    clearInterval(timer)
    server.close()
  })
  await once(server, 'listening')
  return { url: `${page}#${server.address().port}`, child: process }
}

/** One who points, and writes down when he did and what he sees: who, which, when. */
class Program {
  #sent = []
  #got = []
  #taken = 0
  constructor(url, number) {
    this.number = number
    this.socket = new WebSocket(url.replace('http', 'ws'))
    atEnd(() => this.socket.terminate())
    this.socket.on('open', () => {
      this.socket.send([64])
      const state = `{"user":{"name":"p${number}"}}`
      // Awareness of one client, whose number and clock are below 128.
      this.socket.send([1, state.length + 4, 1, number + 1, 1, state.length, ...Buffer.from(state)])
    })
    this.socket.on('message', message => {
      if (message[0] !== 64) return
      const at = performance.timeOrigin + performance.now()
      if (++this.#taken % TAKEN_AT_ONCE === 0) this.socket.send([64])
      for (let i = 2, left = message[1]; left > 0; left--, i += 7) {
        // To the last byte of the client's number.
        while (message[i] > 127) i++
        this.#got.push([message[i + 3] / APART, message[i + 4] * STEPS + message[i + 5], at])
      }
    })
  }
  async run(ms) {
    this.#got = []
    const first = this.#sent.length, end = performance.now() + ms
    await sleep(Math.random() * everyMs)
    for (; performance.now() < end; await sleep(everyMs)) {
      const count = this.#sent.push(performance.timeOrigin + performance.now()) - 1
      this.socket.send([64, 0, this.number * APART, Math.floor(count / STEPS), count % STEPS, 0])
    }
    await sleep(500)
    return { first, sent: this.#sent, got: this.#got }
  }
  async seen() {
    return this.socket.readyState === WebSocket.OPEN ? PEOPLE : 0
  }
}

/** The same in a browser. */
class Page {
  constructor(page, number) {
    Object.assign(this, { page, number })
  }
  run(ms) {
    return this.page.evaluate(async ([number, ms, everyMs, apart, steps]) => {
      const sleep = ms => new Promise(resolve => setTimeout(resolve, ms))
      if (!window.sent) {
        window.sent = []
        starlingRoom.addEventListener('glimpse', ({ detail: { bytes } }) => got.push([bytes[1] / apart, bytes[2] * steps + bytes[3], performance.timeOrigin + performance.now()]))
        const ask = requestAnimationFrame
        window.requestAnimationFrame = draw => ask(now => {
          draw(now)
          drawn.push(performance.timeOrigin + performance.now())
        })
      }
      window.got = []
      window.drawn = []
      const first = sent.length, end = performance.now() + ms
      await sleep(Math.random() * everyMs)
      for (; performance.now() < end; await sleep(everyMs)) {
        const count = sent.push(performance.timeOrigin + performance.now()) - 1
        starlingRoom.glimpse(0, number * apart, Math.floor(count / steps), count % steps, 0)
      }
      await sleep(500)
      return { first, sent, got, drawn }
    }, [this.number, ms, everyMs, APART, STEPS])
  }
  seen() {
    return this.page.evaluate(() => window.starlingRoom?.people.size).catch(() => 0)
  }
}

/** What the threads of processes have used and waited for, as the kernel counts it: milliseconds, and how often they waited. */
const used = children => {
  const sum = { ranMs: 0, waitedMs: 0, times: 0, stolenMs: stolenMs() }
  for (const { pid } of children) {
    for (const task of fs.readdirSync(`/proc/${pid}/task`)) {
      const [ran, waited, times] = fs.readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8').split(' ').map(Number)
      sum.ranMs += ran / 1e6
      sum.waitedMs += waited / 1e6
      sum.times += times
    }
  }
  return sum
}
/** What the host of a virtual machine has kept from it. */
const stolenMs = () => 10 * fs.readFileSync('/proc/stat', 'utf8').split(/ +/)[8]
const part = (all, share) => (all.length ? all[Math.floor(share * (all.length - 1))].toFixed(1) : '–')

console.log(`${os.cpus().length} × ${os.cpus()[0].model} · load ${os.loadavg()[0].toFixed(1)} · each moves every ${everyMs} ms`)
for (let round = 1; round <= rounds; round++) {
  for (const kind of kinds) {
    await check(`${kind}, round ${round}`, async () => {
      const blank = await site({ '/': ['text/html', '<!doctype html><script type="module">const at = location.hash.slice(1), { Room } = await import(`${at}/-/room.js`)\n'
        + 'window.starlingRoom = new Room(at, "crowd")\nstarlingRoom.show({})</script>'], '/dot': ['text/html', DOT] })
      const serving = kind === 'dot' ? [await bareServer(`${blank.origin}/dot`)] : await peers(PEERS, 'crowd', '--origin', blank.origin)
      const browser = kind === 'programs' ? null : bareBrowser(), people = []
      for (let i = 0; i < PEOPLE; i++) {
        const { url, origin } = serving[i % serving.length]
        const program = kind === 'programs' || (kind === 'mixed' && i >= 2)
        people.push(program ? new Program(url, i) : new Page(await browser.page(kind === 'quiet' ? `${blank.origin}/#${origin}` : url, 500, 400), i))
      }
      for (const one of people) await until('all are seen', async () => (await one.seen()) === PEOPLE, 60000)
      await Promise.all(people.map(one => one.run(WARM_MS)))
      const children = serving.map(one => one.child), before = used(children), browserBefore = await browser?.used()
      const all = await Promise.all(people.map(one => one.run(MS)))
      const after = used(children), browserAfter = await browser?.used(), ways = [], shown = []
      let came = 0
      all.forEach(({ got, drawn }, to) => got.forEach(([from, count, at]) => {
        if (from === to || count < all[from].first) return
        came++
        if (kind === 'mixed' && Math.max(from, to) >= 2) return
        ways.push(at - all[from].sent[count])
        const frame = drawn?.find(when => when >= at)
        if (frame) shown.push(frame - all[from].sent[count])
      }))
      const rates = all.filter(({ drawn }) => drawn?.length).map(({ drawn }) => (1000 * (drawn.length - 1)) / (drawn.at(-1) - drawn[0]))
      for (const values of [ways, shown, rates]) values.sort((a, b) => a - b)
      const places = all.reduce((sum, { first, sent }) => sum + sent.length - first, 0) * (PEOPLE - 1)
      const processors = ms => (ms / (MS + 500)).toFixed(2)
      const chromium = Object.keys(browserAfter ?? {}).sort().map(what => `${what} ${processors(1000 * (browserAfter[what] - browserBefore[what]))}`)
      return `p50 ${part(ways, 0.5)}, p95 ${part(ways, 0.95)} ms, ${part(ways, 0.95) <= WANTED_MS ? 'within' : 'NOT within'} the ${WANTED_MS} that are wanted;`
        + (shown.length ? ` until it begins to move there p50 ${part(shown, 0.5)}, p95 ${part(shown, 0.95)} ms, at ${part(rates, 0.5)} frames a second (the least ${part(rates, 0)});` : '')
        + ` ${((100 * came) / places).toFixed(0)} % of ${places} places came, others were overtaken; processors used: peers ${processors(after.ranMs - before.ranMs)}`
        + `${browser ? `, Chromium's ${chromium.join(', ')}` : ''}, withheld by the host ${processors(after.stolenMs - before.stolenMs)};`
        + ` the peers waited ${((after.waitedMs - before.waitedMs) / (after.times - before.times)).toFixed(1)} ms for one each time`
    })
  }
}
await finish()
