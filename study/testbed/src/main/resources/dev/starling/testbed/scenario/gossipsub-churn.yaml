name: gossipsub-churn
about: Every other round, a tenth of a topic's peers crash and as many join; messages keep reaching all peers.
overlay: gossipsub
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
checks: {reached: 0.85, reached-at-last: 1, healed-within: 2, peers: 40}
