// What room.js and next.js share of the way to a peer.

export const PIECE = 66

/** For one connection: takes each message of the type PIECE, and calls whole with what they make together. */
export function joining(whole) {
  let parts = []
  return piece => {
    if (piece.length > 2) parts.push(piece.subarray(2))
    if (!piece[1]) return
    const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
    let at = 0
    for (const part of parts) {
      all.set(part, at)
      at += part.length
    }
    parts = []
    whole(all)
  }
}

/** Whether one may go on at a door. Browsers let no page with TLS go on without, and who began with TLS wants no less. */
export function isUsable(door, first) {
  const secure = address => /^(https|wss):/.test(address)
  try {
    return secure(new URL(door).protocol) || !(secure(first) || secure(globalThis.location?.protocol))
  } catch {
    return false
  }
}
