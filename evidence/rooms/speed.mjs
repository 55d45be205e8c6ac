// How long a cursor's way is among 20 who all move, at 5 peers: 'programs' have sockets alone, 'quiet' pages have room.js and draw nothing, 'pages'
// are those of 'starling cursors'. In turns, since others may use the machine, too; how long threads of the peers wait for a processor says
// how much they do. Apart for two at the same peer and at different ones, so that each part of the way is known.
import fs from 'node:fs'
import WebSocket from 'ws'
import { check, finish, page, peers, site, sleep, until } from './tools.mjs'

const PEOPLE = 20, PEERS = 5, WARM_MS = 5000, MS = 8000
const [rounds, everyMs, kinds] = [Number(process.argv[2] ?? 2), Number(process.argv[3] ?? 100), (process.argv[4] ?? 'programs,quiet,pages').split(',')]

/** One who points, and writes down when he did and what he sees: who, which, when. */
class Program {
  #sent = []
  #got = []
  constructor(url, number) {
    this.number = number
    this.socket = new WebSocket(url.replace('http', 'ws'))
    this.socket.on('open', () => {
      this.socket.send([64])
      const state = `{"user":{"name":"p${number}"}}`
      // Awareness of one client, whose number and clock are below 128.
      this.socket.send([1, state.length + 4, 1, number + 1, 1, state.length, ...Buffer.from(state)])
    })
    this.socket.on('message', message => {
      if (message[0] !== 64) return
      const at = performance.timeOrigin + performance.now()
      this.socket.send([64])
      for (let i = 2, left = message[1]; left > 0; left--, i += 7) this.#got.push([message[i + 4], message[i + 3] * 256 + message[i + 6], at])
    })
  }
  async run(ms) {
    this.#got = []
    const first = this.#sent.length, end = performance.now() + ms
    await sleep(Math.random() * everyMs)
    for (; performance.now() < end; await sleep(everyMs)) {
      const count = this.#sent.push(performance.timeOrigin + performance.now()) - 1
      this.socket.send([64, 0, count >> 8, this.number, 0, count & 255])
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
    return this.page.evaluate(async ([number, ms, everyMs]) => {
      const sleep = ms => new Promise(resolve => setTimeout(resolve, ms))
      if (!window.sent) {
        window.sent = []
        starlingRoom.addEventListener('glimpse', ({ detail: { bytes } }) => got.push([bytes[2], bytes[1] * 256 + bytes[4], performance.timeOrigin + performance.now()]))
      }
      window.got = []
      const first = sent.length, end = performance.now() + ms
      await sleep(Math.random() * everyMs)
      for (; performance.now() < end; await sleep(everyMs)) {
        const count = sent.push(performance.timeOrigin + performance.now()) - 1
        starlingRoom.glimpse(0, count >> 8, number, 0, count & 255)
      }
      await sleep(500)
      return { first, sent, got }
    }, [this.number, ms, everyMs])
  }
  seen() {
    return this.page.evaluate(() => starlingRoom.people.size)
  }
}

/** What the threads of processes have used and waited for, as the kernel counts it: milliseconds, and how often they waited. */
const used = children => {
  const sum = { ranMs: 0, waitedMs: 0, times: 0 }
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
const part = (all, share) => (all.length ? all[Math.floor(share * (all.length - 1))].toFixed(1) : '–')

for (let round = 1; round <= rounds; round++) {
  for (const kind of kinds) {
    await check(`${kind}, round ${round}`, async () => {
      const blank = await site({ '/': ['text/html', '<!doctype html><script type="module">const at = location.hash.slice(1), { Room } = await import(`${at}/-/room.js`)\n'
        + 'window.starlingRoom = new Room(at, "crowd")\nstarlingRoom.show({})</script>'] })
      const serving = await peers(PEERS, 'crowd', '--origin', blank.origin)
      const people = []
      for (let i = 0; i < PEOPLE; i++) {
        const { url, origin } = serving[i % PEERS]
        people.push(kind === 'programs' ? new Program(url, i) : new Page(await page(kind === 'quiet' ? `${blank.origin}/#${origin}` : url, { width: 500, height: 400 }), i))
      }
      for (const one of people) await until('all are seen', async () => (await one.seen()) === PEOPLE, 60000)
      await Promise.all(people.map(one => one.run(WARM_MS)))
      const children = serving.map(one => one.child), before = used(children)
      const all = await Promise.all(people.map(one => one.run(MS)))
      const after = used(children), ways = { 'at the same peer': [], 'at another': [] }
      all.forEach(({ got }, to) => got.forEach(([from, count, at]) => {
        if (from !== to && count >= all[from].first) ways[to % PEERS === from % PEERS ? 'at the same peer' : 'at another'].push(at - all[from].sent[count])
      }))
      const places = all.reduce((sum, { first, sent }) => sum + sent.length - first, 0) * (PEOPLE - 1)
      const came = Object.values(ways).reduce((sum, some) => sum + some.length, 0)
      return Object.entries(ways).map(([where, some]) => {
        some.sort((a, b) => a - b)
        return `${where} p50 ${part(some, 0.5)}, p95 ${part(some, 0.95)} ms`
      }).join('; ') + `; ${((100 * came) / places).toFixed(0)} % of ${places} places came, others were overtaken; the peers used ${((after.ranMs - before.ranMs) / (MS + 500)).toFixed(2)} processors`
        + ` and waited ${((after.waitedMs - before.waitedMs) / (after.times - before.times)).toFixed(1)} ms for one each time`
    })
  }
}
await finish()
