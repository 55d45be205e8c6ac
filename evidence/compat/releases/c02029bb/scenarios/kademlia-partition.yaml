name: kademlia-partition
about: Half of a Kademlia network is cut off; each half finds its own, and all find all after it has healed.
overlay: kademlia
peers: 30
rounds: 20
event:
  - {round: 3, do: partition 50%}
  - {round: 8, do: heal}
checks: {reached: 0.6, reached-at-last: 1, peers: 30}
