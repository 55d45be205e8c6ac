name: gossipsub-eclipse
about: As many attackers as honest peers join a topic's meshes and forward nothing, under churn; messages still reach all honest peers.
overlay: gossipsub
peers: 20
rounds: 12
event:
  - {round: 3, do: hostile 20}
  - {round: 5, do: kill 30%}
  - {round: 5, do: join 6}
checks: {reached: 0.6, reached-at-last: 1, healed-within: 2, peers: 20}
