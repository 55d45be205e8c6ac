name: offline-half
about: A partition hides a message from half of an SRP network; the caches deliver it to all peers after the partition has healed.
world: simulated
transport: udp
peers: 20
topology: random:4
patience: 10s
event:
  - {at: 1s, do: partition 0-9 | 10-19}
  - {at: 2s, do: publish 0 while you were away}
  - {at: 15s, do: heal}
lasts: 4m
checks: {coverage: 1, once-only: true, cuts-hold: true, causality: true, peers: 20}
