name: lossy-mobile
about: SRP runs over paths that lose a tenth of all datagrams; repair delivers every message to every peer.
world: simulated
transport: udp
peers: 20
topology: random:4
patience: 60s
links: {latency: 60ms 250ms, loss: 0.1}
event:
  - {at: 1s, do: publish 0 through the tunnel}
  - {at: 10s, do: publish 7 and out again}
  - {at: 20s, do: loss 30%}
  - {at: 21s, do: publish 3 one bar left}
  - {at: 60s, do: loss 5%}
lasts: 5m
checks: {coverage: 1, once-only: true, causality: true, peers: 20}
