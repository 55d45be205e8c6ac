name: slow-peer
about: Paths of half a second; a flood still reaches everybody, within the time that its few hops take.
world: simulated
transport: tcp
peers: 16
topology: random:2
patience: 20s
links: {latency: 400ms 600ms}
event:
  - {at: 1s, do: publish 0 patience, expect: {received: 15}}
checks: {coverage: 1, once-only: true, causality: true, delivered-within: 20s, parts: 1}
