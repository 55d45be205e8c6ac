// rust-libp2p as it is in the light client of a blockchain, whose only seed is the address in the argument. Ends with its input.
import * as Nimiq from '@nimiq/core'

const configuration = new Nimiq.ClientConfiguration()
configuration.network('DevAlbatross')
configuration.seedNodes([process.argv[2]])
configuration.onlySecureWsConnections(false)
configuration.desiredPeerCount(1)
configuration.logLevel('error')
await Nimiq.Client.create(configuration.build())
process.stdin.resume().on('end', () => process.exit(0))
