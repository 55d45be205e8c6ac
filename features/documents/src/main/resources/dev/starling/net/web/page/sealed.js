// Encrypted signalling, which link.js and call.js share.

const NONCE_BYTES = 12, GATHER_MS = 2000, GATHER_MS_MAX = 8000

/** Returns a random nonce followed by the AES-GCM ciphertext of a text or of bytes. */
export async function seal(key, content) {
  const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES))
  const box = await crypto.subtle.encrypt({ name: 'AES-GCM', iv }, key, typeof content === 'string' ? new TextEncoder().encode(content) : content)
  return Uint8Array.of(...iv, ...new Uint8Array(box))
}

/** Returns the bytes in a sealed message, or rejects if it is not authentic. */
export const openBytes = (key, sealed, additionalData = new Uint8Array()) =>
  crypto.subtle.decrypt({ name: 'AES-GCM', iv: sealed.subarray(0, NONCE_BYTES), additionalData }, key, sealed.subarray(NONCE_BYTES))

export const open = async (key, sealed, additionalData) => new TextDecoder().decode(await openBytes(key, sealed, additionalData))

/** Creates the offer or answer with its candidates. It waits two seconds for them, or longer if a STUN or TURN server has not responded. */
export async function gathered(connection) {
  await connection.setLocalDescription()
  await new Promise(resolve => {
    connection.onicegatheringstatechange = () => connection.iceGatheringState === 'complete' && resolve()
    connection.onicegatheringstatechange()
    setTimeout(() => {
      if (connection.signalingState === 'closed') return resolve()
      // Later candidates are never sent, and a symmetric NAT needs the relayed one, which takes a round trip more.
      const hasTurn = connection.getConfiguration().iceServers.some(({ urls }) => /\bturns?:/.test(urls))
      const awaited = hasTurn ? ' typ relay' : ' typ srflx'
      connection.onicecandidate = () => connection.localDescription.sdp.includes(awaited) && resolve()
      connection.onicecandidate()
    }, GATHER_MS)
    setTimeout(resolve, GATHER_MS_MAX)
  })
  return connection.localDescription.sdp
}
