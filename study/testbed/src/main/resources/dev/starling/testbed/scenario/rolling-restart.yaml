name: rolling-restart
about: The peers are replaced one after another; every message reaches all running peers.
transport: tcp
peers: 8
topology: full
event:
  - {at: 1s, do: kill 0}
  - {at: 1s, do: add}
  - {at: 2s, do: publish 1 first, expect: {received: 7}}
  - {at: 3s, do: kill 1}
  - {at: 3s, do: add}
  - {at: 4s, do: publish 2 second, expect: {received: 7}}
  - {at: 5s, do: kill 2}
  - {at: 5s, do: add}
  - {at: 6s, do: publish 3 third, expect: {received: 7}}
  - {at: 7s, do: kill 3}
  - {at: 7s, do: add}
  - {at: 8s, do: publish 4 fourth, expect: {received: 7}}
checks: {coverage: 1, once-only: true, causality: true, parts: 1, peers: 8}
