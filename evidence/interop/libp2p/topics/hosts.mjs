// Starts hosts in a topic, several in a process, of either kind.
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { classpath, findJava } from '../../../lib/java.mjs'
import { findNode, Host } from '../peers.mjs'

const here = dirname(fileURLToPath(import.meta.url))
const NETTY = [
  '--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow', '-Dio.netty.leakDetection.level=disabled'
]

export class Hosts extends Host {
  /** Waits until all listen; sets `all`. */
  async ready () {
    this.all = (await this.heard('ready')).hosts
    return this
  }
}

/** @param options {hosts, mesh, quiet} */
export const js = options => new Hosts('js', 'js hosts', findNode(), [join(here, 'js-hosts.mjs'), JSON.stringify(options)])

export function starling (options) {
  const java = findJava()
  if (!java) throw new Error('no JDK 25 or newer was found: install one or set JAVA_HOME')
  return new Hosts('starling', 'starling hosts', java, [
    '-Xmx1g', ...NETTY, '-cp', classpath(), 'dev.starling.interop.libp2p.TopicHosts', JSON.stringify(options)
  ])
}

export const sleep = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds))

/** Asks again and again until it holds; the last answer. */
export async function until (ask, holds, milliseconds = 30_000) {
  const end = performance.now() + milliseconds
  for (;;) {
    const answer = await ask()
    if (holds(answer)) return answer
    if (performance.now() > end) throw new Error(`not within ${milliseconds} ms: ${JSON.stringify(answer)}`)
    await sleep(20)
  }
}
