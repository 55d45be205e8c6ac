name: lesson-loss
about: Three of ten datagrams are lost, and everybody gets everything.
lesson: true
world: simulated
transport: udp
peers: 20
topology: random:3
patience: 20s
event:
  - at: 1s
    do: publish 0 all is well
    press: Let peer 0 speak
    say: What peers say to each other travels in datagrams, small parcels that nobody promises to deliver. First as it should be, nothing is lost.
    see: Everybody had it after a few hops. How long that took stands beside the picture; remember it.
  - at: 6s
    do: loss 30%
    press: Lose three of ten
    say: Now everybody has a bad radio link. Of ten datagrams three never arrive.
    see: From now on a red cross shows where one was lost. Nobody tells its sender.
  - at: 8s
    do: publish 0 can you hear me
    press: Let peer 0 speak again
    say: The same again. Who will miss it?
    see: >-
      Many copies were lost, and still everybody has it, as there are several ways to each peer. Whoever is missed by all of them asks a
      neighbour a little later. Compare how long it took.
  - at: 30s
    do: loss 0
    press: Make the links good again
    show: charts
    say: Make the links good again, and look at what the loss has cost.
    see: >-
      The first chart says when half of the peers, nearly all and the last one had each message. Loss costs little where another copy
      comes through, and seconds where somebody has to ask. The second says that everybody got both, the fourth how many datagrams were lost.
checks: {coverage: 1, once-only: true}
