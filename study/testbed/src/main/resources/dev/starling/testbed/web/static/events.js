// The events of the space–time diagram, in typed arrays for 100,000 messages and more. The oldest are evicted first.
import { SENT, RECEIVED, LOST } from './draw-spacetime.js';

const MAX = 150_000;

const ARRAYS = ['sent', 'end', 'from', 'to', 'kind', 'state', 'bytes', 'why'];

export { SENT, RECEIVED, LOST };

export class Events {
  constructor() {
    this.clear();
  }

  clear() {
    this.size = 0;
    this.sent = new Float64Array(1024);
    this.end = new Float64Array(1024);
    this.from = new Int32Array(1024);
    this.to = new Int32Array(1024);
    this.kind = new Uint8Array(1024);
    this.state = new Uint8Array(1024);
    this.bytes = new Uint32Array(1024);
    this.why = new Uint8Array(1024);
    this.kinds = [];
    this.reasons = [];
    this.byMessage = new Map();
    this.marks = []; // {timeNs, peer, what, text, item}
    this.links = []; // {timeNs, one, other, up}
    this.took = 60e6; // The moving average of the transit time.
    this.first = null;
    this.next = -1;
    this.longest = 0;
    this.dropped = 0;
  }

  grow() {
    for (const name of ARRAYS) {
      const bigger = new this[name].constructor(this[name].length * 2);
      bigger.set(this[name]);
      this[name] = bigger;
    }
  }

  /** Evicts the oldest third. */
  forget() {
    const gone = Math.floor(this.size / 3);
    for (const name of ARRAYS) {
      this[name].copyWithin(0, gone, this.size);
    }
    this.size -= gone;
    this.dropped += gone;
    for (const [message, index] of this.byMessage) {
      if (index < gone) {
        this.byMessage.delete(message);
      } else {
        this.byMessage.set(message, index - gone);
      }
    }
    const oldest = this.sent[0] ?? 0;
    this.marks = this.marks.filter(mark => mark.timeNs >= oldest);
    this.links = this.links.filter(link => link.timeNs >= oldest);
  }

  kindOf(word, words = this.kinds) {
    const index = words.indexOf(word);
    return index >= 0 ? index : Math.min(254, words.push(word) - 1);
  }

  take({ rows, words, next, first }) {
    this.next = next;
    this.first ??= first;
    for (const row of rows) {
      const [type, timeNs] = row;
      switch (type) {
        case 0: this.send(row, words); break;
        case 1: this.finish(row[2], timeNs, type); break;
        case 2: this.finish(row[2], timeNs, type, words[row[3]]); break;
        case 3: this.marks.push({ timeNs, peer: row[2], what: 'published', text: row[4], item: words[row[3]] }); break;
        case 4: this.marks.push({ timeNs, peer: row[2], what: 'delivered', text: '', item: words[row[3]] }); break;
        case 5: this.marks.push({ timeNs, peer: row[2], what: 'up', text: '', id: row[3], address: row[4] }); break;
        case 6: this.marks.push({ timeNs, peer: row[2], what: 'down', text: '' }); break;
        case 8: this.marks.push({ timeNs, peer: null, what: 'control', text: row[2] }); break;
        case 9: case 10: this.links.push({ timeNs, one: row[2], other: row[3], up: type === 9 }); break;
      }
    }
    if (this.marks.length > 60_000) {
      this.marks.splice(0, 20_000);
    }
  }

  send([, timeNs, message, from, to, word, bytes], words) {
    if (this.size >= MAX) {
      this.forget();
    }
    if (this.size === this.sent.length) {
      this.grow();
    }
    const i = this.size++;
    this.sent[i] = timeNs;
    this.end[i] = -1;
    this.from[i] = from;
    this.to[i] = to;
    this.kind[i] = this.kindOf(words[word]);
    this.state[i] = SENT;
    this.bytes[i] = bytes;
    this.byMessage.set(message, i);
  }

  finish(message, timeNs, state, reason = '') {
    const i = this.byMessage.get(message);
    if (i !== undefined) {
      this.end[i] = timeNs;
      this.state[i] = state;
      if (state === LOST) {
        this.why[i] = this.kindOf(reason, this.reasons);
      } else {
        this.took += (timeNs - this.sent[i] - this.took) / 64;
      }
      this.longest = Math.max(this.longest, Math.min(timeNs - this.sent[i], 5e9));
      this.byMessage.delete(message);
    }
  }

  /** Returns the messages that are received before a cut but sent after it. The cut's times lie between earliestNs and latestNs. */
  backwards(crossing, earliestNs, latestNs) {
    const found = [];
    for (let i = this.at(earliestNs), end = this.at(latestNs); i < end; i++) {
      if (this.state[i] === RECEIVED && this.end[i] < crossing(this.to[i]) && this.sent[i] > crossing(this.from[i])) {
        found.push(i);
      }
    }
    return found;
  }

  /** Returns the index of the first message sent at or after a time. */
  at(timeNs) {
    let low = 0;
    let high = this.size;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.sent[middle] < timeNs) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
