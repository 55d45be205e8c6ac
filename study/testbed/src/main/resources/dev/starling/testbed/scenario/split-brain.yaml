name: split-brain
about: A partition splits the network in two; messages stay within each half, and reach all peers after it has healed.
transport: tcp
peers: 20
topology: random:3
patience: 3s
event:
  - {at: 1s, do: partition 0-9 | 10-19}
  - {at: 2s, do: ping 0 10, expect: {answered: false}}
  - {at: 8s, do: ping 0 5, expect: {answered: true}}
  - {at: 9s, do: publish 0 for our half only}
  - {at: 13s, do: heal}
  - {at: 20s, do: ping 0 10, expect: {answered: true}}
  - {at: 21s, do: publish 10 whole again, expect: {received: 19}}
  - {at: 22s, do: snapshot 3, expect: {consistent: true, processes: 20}}
checks: {cuts-hold: true, once-only: true, causality: true, parts: 1, peers: 20}
