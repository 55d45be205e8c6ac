name: nat-mix
about: Most SRP peers are behind NATs, some of them symmetric; SRP introduces them to each other, so they form more links than the topology asks for, by hole punching or through a proxy, and all receive every message.
world: simulated
transport: udp
peers: 20
topology: random:3
patience: 30s
links: {latency: 20ms 120ms, nat: srp-30}
event:
  - {at: 2s, do: publish 0 hello from peer 0, expect: {received: 19}}
  - {at: 10s, do: publish 11 hello from peer 11, expect: {received: 19}}
lasts: 3m
checks: {coverage: 1, once-only: true, parts: 1, peers: 20}
