// y-webrtc, restricted to the TURN server that a peer offers. The query parameter "at" names the peer.
import { WebrtcProvider } from 'y-webrtc'
import * as Y from 'yjs'

const at = new URL(location).searchParams.get('at')
const config = { iceServers: await (await fetch(`${at}/-/ice.json`)).json(), iceTransportPolicy: 'relay' }
const doc = new Y.Doc(), provider = new WebrtcProvider('the plan', doc, { signaling: [at.replace('http', 'ws')], password: 'ours', peerOpts: { config } })

async function candidateTypes () {
  const reports = await Promise.all([...provider.room.webrtcConns.values()].map(({ peer }) => peer._pc.getStats()))
  return reports.flatMap(report => [...report.values()]).filter(entry => entry.type === 'local-candidate').map(entry => entry.candidateType)
}

Object.assign(window, { doc, candidateTypes })
