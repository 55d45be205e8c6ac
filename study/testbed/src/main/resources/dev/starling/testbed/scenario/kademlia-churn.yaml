name: kademlia-churn
about: Every other round, a tenth of a Kademlia network crashes and as many nodes join; lookups keep finding peers and providers.
overlay: kademlia
peers: 40
rounds: 12
event:
  - {round: 3, do: kill 10%}
  - {round: 3, do: join 4}
  - {round: 5, do: kill 10%}
  - {round: 5, do: join 4}
  - {round: 7, do: kill 10%}
  - {round: 7, do: join 4}
  - {round: 9, do: kill 10%}
  - {round: 9, do: join 4}
checks: {reached: 0.9, reached-at-last: 1, healed-within: 2, peers: 40}
