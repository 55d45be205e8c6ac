// The origins at which other devices reach the server of a room.
import { isLoopback, isUsable, protectsPassword } from './way.js'

const TIMEOUT_MS = 5000

/** Older servers lack some of these resources. */
const read = (room, name) => fetch(`${room.server}/-/${name}`, { signal: AbortSignal.timeout?.(TIMEOUT_MS) }).then(answer => answer.json()).catch(() => ({}))
const portOf = ({ port, protocol }) => Number(port || (protocol === 'https:' ? 443 : 80))

/**
 * Returns three origins: `announced` is the one that the server names, `ordinary` opens without a warning unless that would expose
 * the room's password, and `selfSigned` has the server's own certificate. The last one is missing behind a proxy.
 */
export async function originsOf(room) {
  const [{ address: announced }, { httpsPort }] = await Promise.all([read(room, 'invite.json'), read(room, 'server.json')])
  const current = new URL(room.server), named = new URL(announced || room.server)
  if (announced?.startsWith('https:') || portOf(current) !== httpsPort || portOf(named) !== httpsPort) {
    // Behind a proxy, a peer may know only its internal address.
    return { announced, ordinary: isUsable(announced, location.origin, room.password) ? announced : room.server }
  }
  // A server with several addresses can only guess, but the one that this page uses is known to work.
  const { hostname } = isLoopback(current.hostname) ? named : current
  const plain = `http://${hostname}:${httpsPort}`, selfSigned = `https://${hostname}:${httpsPort}`
  return { announced, ordinary: room.password && !protectsPassword(plain) ? selfSigned : plain, selfSigned }
}
