name: kademlia-eclipse
about: Twelve attackers with IDs closest to a key hide its provider; lookups that widen their search around the key still find it.
overlay: kademlia
peers: 50
rounds: 10
event:
  - {round: 3, do: hostile 12}
checks: {reached: 0.7, reached-at-last: 0.9, peers: 50}
