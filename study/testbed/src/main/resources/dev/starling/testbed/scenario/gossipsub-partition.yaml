name: gossipsub-partition
about: A partition splits a topic in half; messages reach their own half, and all peers after it has healed.
overlay: gossipsub
peers: 30
rounds: 20
event:
  - {round: 3, do: partition 50%}
  - {round: 8, do: heal}
checks: {reached: 0.4, reached-at-last: 1, healed-within: 8, peers: 30}
