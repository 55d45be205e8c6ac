// Runs the signalling server that comes with y-webrtc, on its default port 4444.
await import('./node_modules/y-webrtc/bin/server.js')
console.log(JSON.stringify({ report: 'ready' }))
