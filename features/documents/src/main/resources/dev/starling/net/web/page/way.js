// Connection helpers that room.js and next.js share.

export const PIECE = 66

export function concatenate(parts) {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    all.set(part, at)
    at += part.length
  }
  return all
}

/** Reassembles the PIECE messages of one connection, and calls `whole` with each complete message. */
export function joining(whole) {
  let parts = []
  return piece => {
    if (piece.length > 2) parts.push(piece.subarray(2))
    if (!piece[1]) return
    const all = concatenate(parts)
    parts = []
    whole(all)
  }
}

export const isLoopback = hostname => /^((.+\.)?localhost|127(\.\d+){3}|\[::1])$/.test(hostname)

/** Tests whether a password for this server is encrypted on its way, or stays on this machine. */
export function protectsPassword(server) {
  const { protocol, hostname } = new URL(server)
  return /^(https|wss):/.test(protocol) || isLoopback(hostname)
}

/** Tests whether a URL may be used for failover. A connection that began with TLS must not continue without it, nor may it expose a password. */
export function isUsable(door, first, password = '') {
  const secure = address => /^(https|wss):/.test(address)
  try {
    if (password && !protectsPassword(door)) return false
    return secure(new URL(door).protocol) || !(secure(first) || secure(globalThis.location?.protocol))
  } catch {
    return false
  }
}
