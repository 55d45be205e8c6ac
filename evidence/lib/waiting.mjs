// Waits for conditions with a deadline.
import { setTimeout as sleep } from 'node:timers/promises'

export { sleep }

const INTERVAL_MS = 20

/** Calls `read` until `holds` accepts its value, and returns that value. The error at the deadline shows the last value. */
export async function poll (read, holds, milliseconds = 30_000, intervalMs = INTERVAL_MS) {
  for (const deadline = performance.now() + milliseconds; ; await sleep(intervalMs)) {
    const value = await read()
    if (holds(value)) return value
    if (performance.now() > deadline) throw new Error(`timed out after ${milliseconds} ms; last value: ${JSON.stringify(value)}`)
  }
}

/** Waits until `condition` returns a truthy value, and returns it. `what` names the condition in the error. */
export async function until (what, condition, milliseconds = 30_000) {
  for (const deadline = performance.now() + milliseconds; ; await sleep(50)) {
    const value = await condition()
    if (value) return value
    if (performance.now() > deadline) throw new Error(`timed out after ${milliseconds} ms: ${what}`)
  }
}
