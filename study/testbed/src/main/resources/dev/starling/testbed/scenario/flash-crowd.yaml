name: flash-crowd
about: Five peers become twenty within a few seconds, and a message reaches them all.
transport: tcp
peers: 5
topology: full
event:
  - {at: 1s, do: add}
  - {at: 1s, do: add}
  - {at: 1s, do: add}
  - {at: 1s, do: add}
  - {at: 1s, do: add}
  - {at: 2s, do: publish 2 in the middle of it}
  - {at: 2s, do: add}
  - {at: 2s, do: add}
  - {at: 2s, do: add}
  - {at: 2s, do: add}
  - {at: 2s, do: add}
  - {at: 3s, do: add}
  - {at: 3s, do: add}
  - {at: 3s, do: add}
  - {at: 3s, do: add}
  - {at: 3s, do: add}
  - {at: 5s, do: publish 0 welcome newcomers, expect: {received: 19}}
checks: {coverage: 1, once-only: true, causality: true, parts: 1, peers: 20}
