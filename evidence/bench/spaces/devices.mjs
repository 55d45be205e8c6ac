// Starts the processes that the rows compare, and measures their commands.
//
// Each process is one device at a time, and takes these commands as JSON lines:
//   open {folder, transport, security, serving} → {port}; loads what the folder has, and stays offline unless it is serving
//   create, close
//   invite                              → {invitation}
//   join {invitation, port}             fetches, verifies and stores all changes
//   sync {port}                         the same for a device that has joined earlier
//   write {changes, pauseMs}            makes changes of 50 bytes, each with the time of CLOCK_MONOTONIC, and stores them
//   read                                → {changes}, after decrypting all
//   watch, delays {changes}             → {medianUs, p99Us} of the next changes that arrive
//   addFile {path}                      → {reference}
//   fetchFile {reference}, saveFile {reference, path}
//   usage                               → {cpuUs} of the whole process so far
import { mkdtempSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Host } from '../../interop/libp2p/peers.mjs'
import { driver } from '../../lib/java.mjs'
import { settings } from './settings.mjs'

const TIMEOUT_MS = 2 * 3600_000

export const newFolder = () => mkdtempSync(join(process.env.WORK, 'device-'))

class Device extends Host {
  call (command, more) {
    return super.call(command, more, TIMEOUT_MS)
  }

  open (folder, more = {}) {
    return this.call('open', { folder, transport: settings.transport, security: settings.security, serving: false, ...more })
  }
}

/** @param kind starling, hypercore, or another subject of BenchMain */
export function start (kind, name, jvmOptions = []) {
  const command = kind === 'hypercore'
    ? [process.execPath, [join(import.meta.dirname, 'hypercore.mjs')]]
    : driver('dev.starling.bench.spaces.BenchMain', { kind }, [...jvmOptions, ...process.env.JAVA_OPTIONS?.match(/\S+/g) ?? []])
  return new Device(kind, name, ...command)
}

// The namespace has no other traffic.
const loopbackBytes = () => Number(readFileSync('/proc/net/dev', 'utf8').match(/\blo:\s*(\d+)/)[1])

/** Adds to the result of some work its duration, each device's CPU time and their sum, and the bytes on the wire in both directions. */
export async function measure (devices, work) {
  const usage = () => Promise.all(devices.map(async device => (await device.call('usage')).cpuUs / 1000))
  const before = await usage()
  const [beganMs, bytes] = [performance.now(), loopbackBytes()]
  const result = await work()
  const spent = { ms: performance.now() - beganMs, bytes: loopbackBytes() - bytes }
  const cpusMs = (await usage()).map((ms, i) => ms - before[i])
  return { ...result, ...spent, cpusMs, cpuMs: cpusMs.reduce((sum, ms) => sum + ms) }
}

/** Runs a round repeatedly, telling it whether it is a warm-up, and returns the first one's figures, and the median of each figure after the warm-ups. */
export async function coldAndWarm (round) {
  const all = []
  while (all.length < 1 + settings['warm-ups'] + settings.rounds) all.push(await round(all.length > 0 && all.length <= settings['warm-ups']))
  const warm = all.slice(-settings.rounds)
  const median = values => values.sort((one, other) => one - other)[values.length >> 1]
  return { cold: all[0], warm: all[0].map((_, i) => median(warm.map(figures => figures[i]))) }
}
