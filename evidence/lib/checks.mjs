// Counts checks and prints each result, in the same format as checks.sh.
const results = { passed: 0, failed: 0, skipped: 0 }

/** Whether the script was started with --quick. */
export const quick = Boolean(process.env.EVIDENCE_QUICK)

const seconds = since => ((performance.now() - since) / 1000).toFixed(2) + ' s'

/**
 * Runs one check, which fails by throwing. If the body returns a string, it is printed after the name.
 * @returns whether the check passed
 */
export async function check (name, body, { printPass = true } = {}) {
  const since = performance.now()
  try {
    const detail = await body()
    results.passed++
    if (printPass) console.log(`pass  ${name} (${seconds(since)})${typeof detail === 'string' ? ` ${detail}` : ''}`)
    return true
  } catch (error) {
    results.failed++
    console.log(`FAIL  ${name} (${seconds(since)}): ${error.message}`)
    return false
  }
}

export function skip (name, reason) {
  results.skipped++
  console.log(`skip  ${name}: ${reason}`)
}

export function require (condition, message) {
  if (!condition) throw new Error(message)
}

/** Prints the totals. The exit code becomes 1 if a check failed or if there was none. */
export function finish () {
  if (results.passed + results.failed + results.skipped === 0) {
    results.failed++
    console.log('FAIL  no check ran')
  }
  console.log(`${results.passed} passed, ${results.failed} failed, ${results.skipped} skipped`)
  process.exitCode = results.failed ? 1 : 0
}
