// A certificate for WebSockets over TLS on loopback, which the hosts of the checks trust.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const NAMES = 'subjectAltName=DNS:localhost,IP:127.0.0.1'

/** A PEM file with a new certificate and its key. Node hosts started later trust it. */
export function certificate () {
  const folder = mkdtempSync(join(tmpdir(), 'interop-'))
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }))
  const [cert, key, both] = ['cert', 'key', 'both'].map(name => join(folder, `${name}.pem`))
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '30', '-subj', '/CN=localhost',
    '-addext', NAMES, '-keyout', key, '-out', cert], { stdio: 'ignore' })
  writeFileSync(both, readFileSync(cert, 'utf8') + readFileSync(key, 'utf8'), { mode: 0o600 })
  process.env.NODE_EXTRA_CA_CERTS = cert
  return both
}
