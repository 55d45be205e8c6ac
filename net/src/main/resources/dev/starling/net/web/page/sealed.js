// Encrypted signalling, which link.js and call.js share.

const NONCE_BYTES = 12, GATHER_MS = 2000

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

/** Creates the offer or answer, and returns it with the candidates that are found within two seconds. */
export async function gathered(connection) {
  await connection.setLocalDescription()
  await new Promise(resolve => {
    connection.onicegatheringstatechange = () => connection.iceGatheringState === 'complete' && resolve()
    connection.onicegatheringstatechange()
    setTimeout(resolve, GATHER_MS)
  })
  return connection.localDescription.sdp
}
