// Starts hosts of both kinds, which take the same commands and make the same reports.
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Child } from '../../lib/children.mjs'
import { driver } from '../../lib/java.mjs'

const here = dirname(fileURLToPath(import.meta.url))

let nextId = 1

export class Host extends Child {
  constructor (kind, name, command, args) {
    super(name, command, args)
    this.kind = kind
  }

  /** Waits until it listens; sets `peerId` and `addrs`. */
  async ready (milliseconds = 60_000) {
    const { peerId, addrs } = await this.heard('ready', () => true, milliseconds)
    Object.assign(this, { peerId, addrs })
    return this
  }

  /** The address it listens on, for 'tcp', 'ws' or 'quic'. */
  address (transport) {
    const kind = addr => addr.includes('/quic-v1') ? 'quic' : addr.includes('/ws') ? 'ws' : 'tcp'
    const found = this.addrs.find(addr => kind(addr) === transport)
    if (!found) throw new Error(`${this.name} does not listen on ${transport}, but on ${this.addrs}`)
    return found
  }

  /** Sends a command and returns its result; throws what went wrong in it. */
  async call (command, more = {}, milliseconds = 60_000) {
    const id = nextId++
    this.tell(command, { id, ...more })
    const { report, failed, ...result } = await this.heard('reply', reply => reply.id === id, milliseconds)
    if (failed !== undefined) throw new Error(`${this.name}: ${command}: ${failed}`)
    return result
  }

  /** The mark for `heardSince`: what is reported from now on. */
  get now () {
    return this.reports.length
  }

  heardSince (since, kind, fits, milliseconds = 30_000) {
    return this.heard(kind, fits, milliseconds, since)
  }
}

/** @param options see js-peer.mjs; @returns a host that may not yet be ready */
export function js (name, options = {}) {
  return new Host('js', name, process.execPath, [join(here, 'js-peer.mjs'), JSON.stringify(options)])
}

export const HOST_JVM = ['-Xmx512m', '-XX:+UseSerialGC']

export function starling (name, options = {}) {
  return new Host('starling', name, ...driver('dev.starling.interop.libp2p.HostMain', options, HOST_JVM))
}
