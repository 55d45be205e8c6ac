// Tells apart files that have the same name, size and time. It is no defence against an attacker, who could upload anything anyway.
// WebCrypto cannot hash a file in parts, and is missing behind a proxy without TLS.

const CHUNK_BYTES = 4 << 20;

/** Returns 64 bits that depend on all of a file's content, in hexadecimal. */
export async function checksumOf(file, onProgress) {
  let a = 1, b = 2;
  for (let at = 0; at < file.size; at += CHUNK_BYTES) {
    const bytes = new Uint8Array(await file.slice(at, at + CHUNK_BYTES).arrayBuffer());
    const words = new Int32Array(Math.ceil(bytes.length / 4));
    new Uint8Array(words.buffer).set(bytes);
    for (let i = 0; i < words.length; i++) {
      a = Math.imul(a ^ words[i], 0x9e3779b1);
      a ^= a >>> 15;
      b = Math.imul(b + a, 0x85ebca77);
      b ^= b >>> 13;
    }
    onProgress(at + bytes.length);
  }
  return [a, b].map(word => (word >>> 0).toString(16).padStart(8, '0')).join('');
}
