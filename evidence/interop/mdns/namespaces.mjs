// Connects the script's network namespace to a second one with a veth pair.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readlinkSync } from 'node:fs'
import { until } from '../../lib/waiting.mjs'

const ip = (...args) => execFileSync('ip', args, { stdio: ['ignore', 'pipe', 'pipe'], encoding: 'utf8' })

/**
 * Lays the cable: `near` with 192.168.77.1 here, `far` with 192.168.77.2 in a namespace of its own, and link-local
 * addresses of IPv6.
 * @returns {Promise<{inFar: (command: string, args: string[]) => [string, string[]], end: () => void}>}
 */
export async function lay () {
  const holder = spawn('unshare', ['-n', 'sleep', 'infinity'], { stdio: 'ignore' })
  await once(holder, 'spawn')
  const inFar = (command, args) => ['nsenter', ['-t', String(holder.pid), '-n', command, ...args]]
  const far = (...args) => execFileSync(...inFar('ip', args), { stdio: ['ignore', 'pipe', 'pipe'], encoding: 'utf8' })
  await until('the second namespace exists', () => readlinkSync(`/proc/${holder.pid}/ns/net`) !== readlinkSync('/proc/self/ns/net'))
  far('link', 'set', 'lo', 'up')
  ip('link', 'add', 'near', 'type', 'veth', 'peer', 'name', 'far', 'netns', String(holder.pid))
  ip('addr', 'add', '192.168.77.1/24', 'dev', 'near')
  far('addr', 'add', '192.168.77.2/24', 'dev', 'far')
  ip('link', 'set', 'near', 'up')
  far('link', 'set', 'far', 'up')
  // As on every machine with a network: js-libp2p leaves it to the routes where its multicasts go.
  far('route', 'add', 'default', 'via', '192.168.77.1')
  // Addresses of IPv6 may be used once it is certain that nobody else has them.
  const settled = list => list.includes('inet6 fe80') && !list.includes('tentative')
  await until('duplicate address detection ends', () => settled(ip('addr', 'show', 'dev', 'near')) && settled(far('addr', 'show', 'dev', 'far')))
  return { inFar, end: () => holder.kill('SIGKILL') }
}
