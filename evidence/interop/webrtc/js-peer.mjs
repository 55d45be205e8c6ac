// js-libp2p on Node.js, which uses libdatachannel. It takes its settings as one JSON argument.
import { createInterface } from 'node:readline'
import { createNode, exercise } from './libp2p.mjs'

const node = await createNode(JSON.parse(process.argv[2]))
const report = fields => console.log(JSON.stringify(fields))

// getMultiaddrs() would leave out public addresses until AutoNAT has confirmed them.
report({ report: 'ready', addresses: node.components.transportManager.getAddrs().map(address => `${address}/p2p/${node.peerId}`) })
for await (const line of createInterface({ input: process.stdin })) {
  const { command, address, ...options } = JSON.parse(line)
  if (command === 'quit') break
  report({ report: 'exercised', ...await exercise(node, address, options).catch(error => ({ failure: error.message })) })
}
process.exit(0)
