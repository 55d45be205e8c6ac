name: gossipsub-eclipse
about: As many peers as there are join a topic and its meshes and pass nothing on, while others leave and join; messages reach all who mean well.
overlay: gossipsub
peers: 20
rounds: 12
event:
  - {round: 3, do: hostile 20}
  - {round: 5, do: kill 30%}
  - {round: 5, do: join 6}
checks: {reached: 0.6, reached-at-last: 1, healed-within: 2, peers: 20}
