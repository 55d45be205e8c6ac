// Starts hosts in a topic, several in a process, of either kind.
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { driver } from '../../../lib/java.mjs'
import { Host } from '../peers.mjs'

const here = dirname(fileURLToPath(import.meta.url))

export class Hosts extends Host {
  /** Waits until all listen; sets `all`. */
  async ready () {
    this.all = (await this.heard('ready')).hosts
    return this
  }
}

/** @param options {hosts, mesh, quiet} */
export const js = options => new Hosts('js', 'js hosts', process.execPath, [join(here, 'js-hosts.mjs'), JSON.stringify(options)])

export const starling = options =>
  new Hosts('starling', 'starling hosts', ...driver('dev.starling.interop.libp2p.TopicHosts', options, ['-Xmx1g']))
