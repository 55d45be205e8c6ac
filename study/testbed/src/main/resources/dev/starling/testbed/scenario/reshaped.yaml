name: reshaped
about: A line becomes a ring and then a full mesh, while messages are published.
transport: tcp
peers: 10
topology: line
event:
  - {at: 1s, do: publish 0 along the line, expect: {received: 9}}
  - {at: 2s, do: topology ring}
  - {at: 3s, do: publish 0 both ways, expect: {received: 9}}
  - {at: 4s, do: topology full}
  - {at: 5s, do: publish 9 at once, expect: {received: 9}}
checks: {coverage: 1, once-only: true, causality: true, links: 45, parts: 1}
