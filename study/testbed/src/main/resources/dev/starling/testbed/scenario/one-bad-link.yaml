name: one-bad-link
about: One link of a full mesh is cut; the other peers forward the message around it.
transport: tcp
peers: 6
topology: full
patience: 3s
event:
  - {at: 1s, do: cut 0 5}
  - {at: 2s, do: publish 0 around the cut, expect: {received: 5}}
  - {at: 3s, do: heal 0 5}
  - {at: 5s, do: ping 0 5, expect: {answered: true}}
checks: {coverage: 1, once-only: true, cuts-hold: true, causality: true, links: 15}
