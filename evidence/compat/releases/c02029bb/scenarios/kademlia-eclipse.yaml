name: kademlia-eclipse
about: Twelve members whose ids were made to be the closest to a key hide who provides it; whoever looks around the crowded place finds out all the same.
overlay: kademlia
peers: 50
rounds: 10
event:
  - {round: 3, do: hostile 12}
checks: {reached: 0.7, reached-at-last: 0.9, peers: 50}
