// Reads the results of Starling's commands for matrix.mjs and mix.mjs.
import { require } from '../../lib/checks.mjs'
import { runForJson } from '../../lib/starling.mjs'

/** The JSON lines that a command prints, whatever its exit code. It throws if there are none. */
export async function lines (args, namespace = null) {
  const result = await runForJson(args, { namespace, timeoutMs: 600_000 })
  require(result.lines.length > 0, result.err.slice(-600))
  return result.lines
}
