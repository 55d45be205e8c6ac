// The counterpart of ChannelsHost.java on node-datachannel (libdatachannel), with the same commands and channels.
import { createInterface } from 'node:readline'
import { PeerConnection } from 'node-datachannel'

const BLOCK = Buffer.alloc(64 << 10)
const BUFFER_BYTES = 512 << 10
const connections = new Map()
const channels = new Set()
const report = fields => console.log(JSON.stringify(fields))

function serve (channel) {
  let count = 0
  let left = 0
  const pump = () => {
    for (; left > 0 && channel.bufferedAmount() < BUFFER_BYTES; left -= BLOCK.length) channel.sendMessageBinary(BLOCK)
  }
  const bulk = channel.getLabel() === 'bulk'
  channels.add(channel)
  channel.setBufferedAmountLowThreshold(BUFFER_BYTES / 2)
  channel.onBufferedAmountLow(pump)
  channel.onMessage(message => {
    const text = typeof message === 'string'
    if (!bulk) return text ? channel.sendMessage(message) : channel.sendMessageBinary(Buffer.from(message))
    if (!text) {
      count += message.byteLength
    } else if (message === 'count') {
      channel.sendMessage(String(count))
      count = 0
    } else {
      left = Number(message)
      pump()
    }
  })
}

function begin (id) {
  const connection = new PeerConnection(`peer-${id}`, { iceServers: [] })
  connections.set(id, connection)
  connection.onDataChannel(serve)
  connection.onGatheringStateChange(state => {
    if (state === 'complete') report({ report: 'description', id, sdp: connection.localDescription().sdp })
  })
  return connection
}

const commands = {
  offer: ({ id }) => serve(begin(id).createDataChannel('echo')),
  answer: ({ id, sdp }) => begin(id).setRemoteDescription(sdp, 'offer'),
  accept: ({ id, sdp }) => connections.get(id).setRemoteDescription(sdp, 'answer'),
  close: ({ id }) => connections.get(id).close(),
  // Sends a text on a new channel and reports the response.
  probe: ({ id, text }) => {
    const channel = connections.get(id).createDataChannel('probe')
    channels.add(channel)
    channel.onOpen(() => channel.sendMessage(text))
    channel.onMessage(response => report({ report: 'probed', id, text: response }))
  },
  quit: () => process.exit(0)
}

report({ report: 'ready' })
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line)
  commands[command.command](command)
}
process.exit(0)
