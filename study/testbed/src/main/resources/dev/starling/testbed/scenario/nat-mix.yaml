name: nat-mix
about: Three of ten SRP peers are behind NATs, as in the protocol's own simulations; every peer receives every message.
world: simulated
transport: udp
peers: 20
topology: random:5
patience: 30s
whole: false
links: {latency: 20ms 120ms, nat: srp-30}
event:
  - {at: 10s, do: publish 0 from outside or inside}
  - {at: 30s, do: publish 11 and another}
lasts: 5m
checks: {coverage: 1, once-only: true, peers: 20}
