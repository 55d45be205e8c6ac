name: lesson-halves
about: A network is cut in two, and heals.
lesson: true
world: simulated
transport: udp
peers: 20
topology: random:3
patience: 3s
event:
  - at: 1s
    do: partition 0-9 | 10-19
    press: Cut the cable
    say: >-
      Peers 0 to 9 are on one side of the sea, 10 to 19 on the other. Now the cable between them breaks, and nothing passes from one half
      to the other any more. The two diamonds are seeds, of which another lesson tells.
    see: >-
      Nobody has failed. Each half goes on, and cannot tell whether the others are dead or only out of reach. Now and then a red
      cross shows what was sent and did not get through.
  - at: 3s
    do: publish 0 only we hear this
    press: Let peer 0 speak
    say: Peer 0 says something. Who hears it? It takes a moment until it is clear that nobody else will.
    see: >-
      It stays in its own half, where whoever was passed over gets it from a neighbour within seconds. The other half, in grey, does not
      even know that there is something to wait for.
  - at: 8s
    do: heal
    press: Mend the cable
    say: Mend the cable, and watch those who have missed it.
    see: >-
      Neighbours compare what they have, by the small notes called SYNC, and hand over what the other lacks. Nobody had to publish it
      anew: whoever has it hands it over, peer 0 like anybody else.
  - at: 18s
    do: publish 10 together again
    press: Let peer 10 speak
    say: Peer 10 was on the other side. Who hears it now?
    see: Everybody. A network without a centre has nothing that a cut could take away for good.
lasts: 28s
checks: {coverage: 1, cuts-hold: true, once-only: true, parts: 1}
