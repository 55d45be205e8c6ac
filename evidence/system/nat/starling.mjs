// Starling's commands, in the lab's namespaces and outside.
import { spawn } from 'node:child_process'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Child } from '../../lib/children.mjs'

export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..')
export const launcher = join(root, 'starling')

export class Running extends Child {
  constructor (place, ...args) {
    super(`starling ${args[0]} in ${place}`, 'ip', ['netns', 'exec', place, launcher, ...args, '--json'])
  }

  async quit () {
    return this.exit ?? this.terminate()
  }
}

/** The lines that a command prints with --json. */
export function lines (command, args) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, [...args, '--json'])
    let out = ''
    let err = ''
    child.stdout.on('data', text => { out += text })
    child.stderr.on('data', text => { err += text })
    child.on('error', reject)
    child.on('close', () => {
      const all = out.trim().split('\n').filter(Boolean).map(line => JSON.parse(line))
      all.length ? resolve(all) : reject(new Error(err.slice(-600)))
    })
  })
}
