name: kademlia-partition
about: A partition splits a Kademlia network in half; lookups succeed within each half, and everywhere after it has healed.
overlay: kademlia
peers: 30
rounds: 20
event:
  - {round: 3, do: partition 50%}
  - {round: 8, do: heal}
checks: {reached: 0.6, reached-at-last: 1, peers: 30}
