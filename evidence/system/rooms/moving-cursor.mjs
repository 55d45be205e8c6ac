// A cursor of RoomLatencyBenchmark, in a page or on Node.js. A position encodes its sender and its sequence number: each sender
// has a column of the page, and moves down the visible part of it.
const COLUMN_WIDTH = 12, STEPS = 16, DRAIN_MS = 500
const now = () => performance.timeOrigin + performance.now()
const sleep = ms => new Promise(resolve => setTimeout(resolve, ms))

export class MovingCursor {
  sent = []
  received = []
  drawn = []

  constructor (number, send) {
    Object.assign(this, { number, send })
  }

  /** Moves the cursor of a page's room, and also records the page's frames. */
  static inPage (number) {
    const cursor = new MovingCursor(number, bytes => starlingRoom.glimpse(...bytes)), request = requestAnimationFrame
    starlingRoom.addEventListener('glimpse', ({ detail }) => cursor.receive(detail.bytes))
    window.requestAnimationFrame = draw => request(time => {
      draw(time)
      cursor.drawn.push(now())
    })
    return cursor
  }

  receive (bytes) {
    this.received.push({ from: bytes[1] / COLUMN_WIDTH, sequence: bytes[2] * STEPS + bytes[3], atMs: now() })
  }

  async move (startMs, ms, intervalMs) {
    Object.assign(this, { received: [], drawn: [] })
    const first = this.sent.length, end = startMs + ms
    await sleep(Math.max(0, startMs - now()) + Math.random() * intervalMs)
    for (; now() < end; await sleep(intervalMs)) {
      const sequence = this.sent.push(now()) - 1
      this.send([0, this.number * COLUMN_WIDTH, Math.floor(sequence / STEPS), sequence % STEPS, 0])
    }
    await sleep(DRAIN_MS)
    return { first, sent: this.sent, received: this.received, drawn: this.drawn }
  }
}
