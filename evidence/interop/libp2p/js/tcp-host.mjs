// A js-libp2p host with TCP, Noise, yamux, identify and ping, and with the library's default limits.
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { identify, identifyPush } from '@libp2p/identify'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { createLibp2p } from 'libp2p'

/** Takes the options of `createLibp2p`. Transports and services are added to the standard ones. */
export const createTcpHost = ({ transports = [], services, ...options }) => createLibp2p({
  addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
  transports: [tcp(), ...transports],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  services: { identify: identify(), identifyPush: identifyPush(), ping: ping(), ...services },
  ...options
})
