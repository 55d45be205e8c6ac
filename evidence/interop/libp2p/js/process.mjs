// The interface of a js-libp2p test process: options as one JSON argument, and commands and reports as JSON lines.
import { createInterface } from 'node:readline'

export const options = JSON.parse(process.argv[2] ?? '{}')
export const report = line => process.stdout.write(JSON.stringify(line) + '\n')
export const failed = (where, error) => report({ report: 'error', where, message: String(error?.message ?? error), stack: error?.stack })

process.on('uncaughtException', error => failed('exception', error))
process.on('unhandledRejection', error => failed('rejection', error))
// Once the script has gone, reporting that a report failed would fail in turn, without end.
process.stdout.on('error', () => process.exit(1))

/** Replies to each command with the result of `execute`. At `quit` or the end of the input, it calls `stop` and exits. */
export function serve (execute, stop = () => {}) {
  const quit = async () => {
    await stop()
    process.exit(0)
  }
  createInterface({ input: process.stdin }).on('close', quit).on('line', async line => {
    const { command, id, ...parameters } = JSON.parse(line)
    if (command === 'quit') return quit()
    try {
      report({ report: 'reply', id, ...await execute(command, parameters) })
    } catch (error) {
      report({ report: 'reply', id, failed: String(error?.message ?? error) })
    }
  })
}
