// Peers of both kinds with the same commands and reports.
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { driver } from '../../lib/java.mjs'
import { Child } from '../../lib/children.mjs'

const here = dirname(fileURLToPath(import.meta.url))
const referenceScript = join(here, 'reference', 'reference-peer.mjs')
const OWN_FAULTS = ['bad-body', 'bad-id', 'truncated', 'field-too-long', 'unsealable', 'bad-composition', 'bad-magic', 'bad-type']

// A reference seed must know its port before it binds it. The scripts run in a network namespace of their own, where these
// ports are free.
let nextSeedPort = 9001

export function reference (name, options) {
  const settings = options.indexed ? { port: nextSeedPort++, ...options } : options
  const child = new Child(name, process.execPath, [referenceScript, JSON.stringify(settings)])
  child.kind = 'reference'
  return child
}

export function starling (name, options) {
  const child = new Child(name, ...driver('dev.starling.interop.InteropPeer', options))
  child.kind = 'starling'
  return child
}

/** Starts two seeds of one kind and returns them with what others need to find them. */
export async function seeds (start, prefix, options = {}) {
  const children = [1, 2].map(number => start(`${prefix}-seed-${number}`, { ...options, indexed: true }))
  const ready = await Promise.all(children.map(child => child.heard('ready')))
  return {
    children,
    known: ready.map(({ peerId, port }) => ({ peerId, address: '127.0.0.1', port }))
  }
}

/** What a peer of ours could not read, by its own counters; empty when all was well. */
export async function faults (child) {
  if (child.kind !== 'starling') return []
  const { counters } = await child.ask('status', {}, 'status')
  return OWN_FAULTS.map(reason => [`srp.rejected.${reason}`, counters[`srp.rejected.${reason}`] ?? 0])
    .filter(([, count]) => count > 0)
    .map(([reason, count]) => `${child.name}: ${reason} ${count}`)
}
