// The edits that no peer has acknowledged. They are written to localStorage, the only storage that a closing page can
// write synchronously, and the next page that opens the room sends them.
import { browserStorage } from './storage.js'

/** Most edits are acknowledged sooner than this, and are never stored. */
export const OVERDUE_MS = 1000
/** In base64, more than this exceeds the usual quota of 5 MiB. */
const RECORD_BYTES_MAX = 4 << 20
const CHUNK_BYTES = 8192
const KEY_PREFIX = 'starling-unsent-', REJECTED_PREFIX = 'starling-rejected-'

function toBase64(bytes) {
  let binary = ''
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) binary += String.fromCharCode(...bytes.subarray(at, at + CHUNK_BYTES))
  return btoa(binary)
}
const fromBase64 = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0))

/** FNV-1a, which separates rooms without putting their secrets into storage. A page without TLS has no WebCrypto. */
export const hash = text => new TextEncoder().encode(text).reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5) >>> 0

/**
 * Applies updates up to the first one that depends on missing content, because Yjs would apply its deletions without its insertions.
 * Returns a list that is empty, or has the rest as one update.
 */
export function applyWhole(Y, doc, updates, origin) {
  const trial = new Y.Doc()
  Y.applyUpdate(trial, Y.encodeStateAsUpdate(doc))
  for (const [index, update] of updates.entries()) {
    Y.applyUpdate(trial, update)
    if (trial.store.pendingStructs || trial.store.pendingDs) {
      const rest = new Y.Doc()
      for (const later of updates.slice(index)) Y.applyUpdate(rest, later)
      return [Y.encodeStateAsUpdate(rest)]
    }
    Y.applyUpdate(doc, update, origin)
  }
  return []
}

export class Outbox {
  /** The sequence number of the latest edit. */
  sequence = 0
  /** False if the edits would be lost with this page. */
  durable = true
  /** Each edit has labels that name what it changed, and either its update or the stored record that it came from. */
  #edits = []
  #key = null
  /** The hash of the room's name and password, if the key is that of an invitation. */
  #identity
  #timer = 0
  #rejectedPrefix = null
  #snapshot
  #describe
  #onChange

  /**
   * @param snapshot returns the whole document as a list of updates
   * @param describe returns the unsent text in readable form, given that of the restored records
   */
  constructor(snapshot, onChange, describe = () => '') {
    this.#describe = describe
    this.#snapshot = snapshot
    this.#onChange = onChange
    addEventListener('pagehide', () => this.#store())
    // A phone may end a hidden page without any further event.
    document.addEventListener('visibilitychange', () => document.hidden && this.#store())
  }

  get isEmpty() {
    return this.#edits.length === 0
  }

  /** Returns the labels of the edits that have waited for at least this long. */
  labels(ageMs) {
    const latestMs = performance.now() - ageMs
    return new Set(this.#edits.filter(edit => edit.atMs <= latestMs).flatMap(edit => edit.labels))
  }

  /** Selects the room, and calls `apply` with the updates of each record that other pages have stored for it. Each page writes its own record. */
  open(room, client, apply) {
    const prefix = `${KEY_PREFIX}${hash(room)}-`
    if (this.#key) browserStorage.remove(this.#key)
    this.#key = prefix + client
    this.#rejectedPrefix = `${REJECTED_PREFIX}${hash(room)}-`
    this.#load(key => key.startsWith(prefix), apply)
  }

  /** Also applies the updates that were stored under other invitations to this room, such as that of a peer before its restart. */
  adopt(room, apply) {
    if (!this.#key) return
    this.#identity = hash(room)
    const isLoaded = key => key === this.#key || this.#edits.some(edit => edit.record?.key === key)
    this.#load(key => key.startsWith(KEY_PREFIX) && !isLoaded(key) && browserStorage.get(key)?.startsWith(`{"identity":${this.#identity},`), apply)
  }

  #load(isWanted, apply) {
    for (const key of browserStorage.keys().filter(isWanted)) {
      const value = browserStorage.get(key)
      try {
        const { identity, labels, text, updates } = JSON.parse(value)
        this.#identity ??= identity
        apply(updates.map(fromBase64))
        this.#push({ labels, record: { key, value, text }, atMs: -Infinity })
      } catch (error) {
        browserStorage.remove(key)
        reportError(new Error(`the unsent edits of an earlier visit are damaged and were dropped (${error.message})`))
      }
    }
  }

  add(update, labels) {
    this.#push({ labels, update, atMs: performance.now() })
  }

  #push(edit) {
    this.#edits.push({ ...edit, sequence: ++this.sequence })
    this.#timer ||= setTimeout(() => this.#check(), OVERDUE_MS)
    this.#onChange()
  }

  /** Stores overdue edits, and repeats until the latest edit is either overdue or acknowledged. */
  #check() {
    const overdue = this.#edits.filter(edit => performance.now() - edit.atMs >= OVERDUE_MS).length
    this.#timer = overdue < this.#edits.length ? setTimeout(() => this.#check(), OVERDUE_MS) : 0
    if (overdue > 0) this.#store()
    this.#onChange()
  }

  /** Removes the edits up to and including this sequence number. */
  acknowledge(sequence) {
    this.#removeRecords(this.#edits.filter(edit => edit.sequence <= sequence))
    this.#edits = this.#edits.filter(edit => edit.sequence > sequence)
    if (this.isEmpty) browserStorage.remove(this.#key)
    this.#onChange()
  }

  #text() {
    return this.#describe(this.#edits.map(({ record }) => record?.text).filter(Boolean))
  }

  /** Stores the edits as text from now on, because the peer would also disconnect every later page that sends them. */
  reject() {
    if (!this.#key || this.isRejected) return
    this.#removeRecords(this.#edits)
    browserStorage.remove(this.#key)
    this.#key = this.#key.replace(KEY_PREFIX, REJECTED_PREFIX)
    this.#store()
    this.#onChange()
  }

  get isRejected() {
    return this.#key?.startsWith(REJECTED_PREFIX) ?? false
  }

  /** Returns the rejected texts of earlier pages. Each stays stored until the user discards it. */
  rejected() {
    return browserStorage.keys().filter(key => key.startsWith(this.#rejectedPrefix) && key !== this.#key)
      .map(key => ({ text: browserStorage.get(key), discard: () => browserStorage.remove(key) }))
  }

  #removeRecords(edits) {
    // A record that has changed belongs to a tab that is still open and has newer edits.
    for (const { record } of edits) if (record && browserStorage.get(record.key) === record.value) browserStorage.remove(record.key)
  }

  /**
   * An edit cannot be applied without the content that it refers to, which a restarted peer may have lost. The whole
   * document is therefore stored if it fits.
   */
  #store() {
    if (this.isEmpty || !this.#key) return
    const text = this.#text()
    if (this.isRejected) {
      this.durable = text !== '' && browserStorage.set(this.#key, text)
      return
    }
    const write = updates => {
      if (updates.reduce((sum, update) => sum + update.length, 0) > RECORD_BYTES_MAX) return false
      const record = { identity: this.#identity, labels: [...this.labels(0)], updates: updates.map(toBase64) }
      return [{ ...record, text }, record].some(fields => browserStorage.set(this.#key, JSON.stringify(fields)))
    }
    const whole = write(this.#snapshot())
    if (whole) this.#removeRecords(this.#edits)
    // Restored edits whose record is gone exist only in this page's record, which a partial one must not replace.
    const mayReplace = this.#edits.every(({ record }) => !record || browserStorage.get(record.key) !== null)
    this.durable = whole || (mayReplace && write(this.#edits.filter(edit => edit.update).map(edit => edit.update)))
  }
}
