// Selects the browser of the page tests, and configures Firefox.
import { readFileSync } from 'node:fs'

/** 'chromium' or 'firefox'. */
export const browserName = process.env.EVIDENCE_BROWSER || 'chromium'

/**
 * Returns Playwright's launch options for an unmodified Firefox, which it drives by WebDriver BiDi. With the preferences
 * in firefox.json, Firefox resolves no name but localhost and uses no proxy, so its own services reach no host.
 */
export const firefoxOptions = (executablePath = process.env.FIREFOX) =>
  ({ channel: 'moz-firefox', executablePath, firefoxUserPrefs: JSON.parse(readFileSync(new URL('firefox.json', import.meta.url))) })

/**
 * Firefox reports more than uncaught exceptions as page errors: failed WebSockets, and the rejection of the empty style
 * sheet that Playwright adds for a screenshot.
 */
export const isBrowserNoise = ({ message }) => message.includes('sha256-YjaKGiklmzC6wjXA513HAMmzus8VE61XCOT+SmwNZWA=') ||
  /^(Firefox can’t establish a connection to the server at|The connection to) wss?:/.test(message)
