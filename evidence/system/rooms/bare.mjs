// Chromium with nobody watching. Playwright has each frame of each WebSocket reported to it, which takes longer than the frame's own way.
import { spawn } from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import { atEnd } from './tools.mjs'

export function bareBrowser() {
  const profile = fs.mkdtempSync(`${os.tmpdir()}/starling-rooms-`)
  const child = spawn(process.env.CHROMIUM, [
    ...(process.getuid() === 0 ? ['--no-sandbox'] : []),
    '--headless', '--remote-debugging-pipe', `--user-data-dir=${profile}`, '--disable-dev-shm-usage', '--no-first-run', '--disable-background-networking',
    '--disable-component-update', '--disable-extensions',
    // Each window would load pages for an address bar that nobody sees.
    '--disable-features=PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,AimEnabled',
    // Each page counts as one that somebody looks at.
    '--disable-background-timer-throttling', '--disable-backgrounding-occluded-windows', '--disable-renderer-backgrounding',
  ], { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] })
  const ended = new Promise(resolve => child.once('exit', resolve)), asked = new Map()
  let rest = '', last = 0
  child.stdio[4].setEncoding('utf8').on('data', text => {
    const answers = (rest + text).split('\0')
    rest = answers.pop()
    for (const answer of answers.map(one => JSON.parse(one))) asked.get(answer.id)?.(answer)
  })
  const ask = async (method, params, sessionId) => {
    child.stdio[3].write(`${JSON.stringify({ id: ++last, method, params, sessionId })}\0`)
    const { result, error } = await Promise.race([new Promise(resolve => asked.set(last, resolve)), ended.then(() => ({ error: { message: 'Chromium has ended' } }))])
    if (error || result.exceptionDetails) throw new Error(error?.message ?? result.exceptionDetails.exception.description)
    return result
  }
  atEnd(async () => {
    await ask('Browser.close').catch(() => child.kill())
    await ended
    fs.rmSync(profile, { recursive: true, force: true, maxRetries: 10 })
  })
  return {
    /** CPU-seconds of its processes so far, by their kind. */
    async used() {
      const kinds = {}
      for (const { type, cpuTime } of (await ask('SystemInfo.getProcessInfo')).processInfo) {
        const kind = type === 'renderer' ? 'pages' : type === 'GPU' ? 'compositing' : type.includes('Network') ? 'network' : 'rest'
        kinds[kind] = (kinds[kind] ?? 0) + cpuTime
      }
      return kinds
    },
    /** In a profile and a window of its own. */
    async page(url, width, height) {
      const { browserContextId } = await ask('Target.createBrowserContext')
      const { targetId } = await ask('Target.createTarget', { url, width, height, browserContextId, newWindow: true })
      const { sessionId } = await ask('Target.attachToTarget', { targetId, flatten: true })
      return {
        async evaluate(code, argument) {
          const expression = `(${code})(${JSON.stringify(argument)})`
          return (await ask('Runtime.evaluate', { expression, awaitPromise: true, returnByValue: true }, sessionId)).result.value
        },
      }
    },
  }
}
