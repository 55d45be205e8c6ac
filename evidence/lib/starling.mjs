// Runs commands of the `starling` launcher, optionally in a named network namespace.
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Child } from './children.mjs'

export const root = fileURLToPath(new URL('../..', import.meta.url))
export const launcher = process.env.STARLING ?? join(root, 'starling')

/** Returns `[command, arguments]` that run a program in a namespace, or in the current one if `namespace` is null. */
export const inNamespace = (namespace, command, args) =>
  namespace ? ['ip', ['netns', 'exec', namespace, command, ...args]] : [command, args]

/** A command that prints JSON events until it gets SIGTERM. */
export class Running extends Child {
  constructor (namespace, ...args) {
    super(`starling ${args[0]}${namespace ? ` in ${namespace}` : ''}`, ...inNamespace(namespace, launcher, [...args, '--json']))
  }

  async quit () {
    return this.exit ?? this.terminate()
  }
}

/** Runs a command to its end, or kills it at the timeout. Returns the exit code, stdout as a buffer and stderr as text. */
export function runStarling (args, { input = '', namespace = null, timeoutMs = 120_000 } = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(...inNamespace(namespace, launcher, args), { timeout: timeoutMs, killSignal: 'SIGKILL' })
    const out = []
    let err = ''
    child.stdin.on('error', () => {}) // A command may exit before it has read its input.
    child.stdin.end(input)
    child.stdout.on('data', chunk => out.push(chunk))
    child.stderr.on('data', text => { err += text })
    child.on('error', reject)
    child.on('close', code => resolve({ code, err, out: Buffer.concat(out) }))
  })
}

/** Runs a command with --json like `runStarling`, and adds the parsed `lines` to the result. */
export async function runForJson (args, options) {
  const result = await runStarling([...args, '--json'], options)
  return { ...result, lines: result.out.toString().split('\n').filter(Boolean).map(line => JSON.parse(line)) }
}
