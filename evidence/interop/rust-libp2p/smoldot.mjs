// smoldot, a light client with a libp2p of its own in Rust, whose only boot node is the address in the argument. Ends with its input.
import { westend2 } from '@substrate/connect-known-chains'
import * as smoldot from 'smoldot'

const chainSpec = JSON.stringify({ ...JSON.parse(westend2), bootNodes: [process.argv[2]], telemetryEndpoints: null })
const client = smoldot.start({ maxLogLevel: 1, logCallback: () => {} })
await client.addChain({ chainSpec })
process.stdin.resume().on('end', () => process.exit(0))
