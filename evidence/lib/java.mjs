// Command lines for the Java test programs that `build_driver` in build.sh has compiled.

const NETTY = [
  '--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow', '-Dio.netty.leakDetection.level=disabled',
  // Netty would print a warning in a namespace that has no hardware address.
  '-Dio.netty.machineId=02:00:00:00:00:01'
]

/** JVM options for a program that moves few bytes. */
export const SMALL_JVM = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']

/** Returns `[command, arguments]` for a main class that takes its settings as one JSON argument. */
export function driver (main, settings, jvmOptions = SMALL_JVM) {
  const { JAVA, DRIVER_CLASSPATH } = process.env
  if (!DRIVER_CLASSPATH) throw new Error('DRIVER_CLASSPATH is not set: start this program through its shell script')
  return [JAVA, [...jvmOptions, ...NETTY, '-cp', DRIVER_CLASSPATH, main, JSON.stringify(settings)]]
}
