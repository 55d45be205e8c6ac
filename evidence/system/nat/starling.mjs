// Runs Starling's commands and test hosts for matrix.mjs and mix.mjs.
import { join } from 'node:path'
import { require } from '../../lib/checks.mjs'
import { Child } from '../../lib/children.mjs'
import { root, runForJson } from '../../lib/starling.mjs'

/** The JSON lines that a command prints, whatever its exit code. It throws if there are none. */
export async function lines (args, namespace = null) {
  const result = await runForJson(args, { namespace, timeoutMs: 600_000 })
  require(result.lines.length > 0, result.err.slice(-600))
  return result.lines
}

/** Starts a Java source file of this folder that runs many hosts, each in its own namespace. */
export const startHomes = (source, args, prefix = []) => new Child(source, 'env', [
  ...prefix, process.env.JAVA,
  // Without continuations, a virtual thread is an operating system thread, so it inherits the namespace of its creator.
  '-XX:+UnlockExperimentalVMOptions', '-XX:-VMContinuations',
  '-XX:+UseSerialGC', '-Xms1g', '-XX:TieredStopAtLevel=1', '-XX:ActiveProcessorCount=1',
  '--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow', '-Dio.netty.leakDetection.level=disabled',
  '-cp', join(root, 'apps/target/starling/lib/*'), join(root, 'evidence/system/nat', source), ...args])
