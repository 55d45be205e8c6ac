name: targeted
about: The first four of sixteen peers are killed one after another; the others still reach each other.
transport: tcp
peers: 16
topology: random:4
event:
  - {at: 1s, do: kill 0}
  - {at: 1s, do: kill 1}
  - {at: 1s, do: kill 2}
  - {at: 1s, do: kill 3}
  - {at: 3s, do: publish 4 still here, expect: {received: 11}}
  - {at: 4s, do: ping 0 4, expect: {ok: false}}
checks: {coverage: 1, once-only: true, causality: true, parts: 1, peers: 12}
