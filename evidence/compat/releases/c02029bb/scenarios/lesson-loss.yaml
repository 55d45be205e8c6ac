name: lesson-loss
about: Three of ten datagrams are lost, and everybody gets everything.
lesson: true
world: simulated
transport: udp
peers: 20
topology: random:3
patience: 5s
event:
  - at: 1s
    do: publish 0 all is well
    press: Let peer 0 speak
    say: What peers say to each other travels in datagrams, small parcels that nobody promises to deliver. First as it should be, nothing is lost.
    see: Everybody had it after a few hops; how long that took stands beside the picture. The two diamonds are seeds, servers that let newcomers in and pass messages on, too.
  - at: 6s
    do: loss 30%
    press: Lose three of ten
    say: Now everybody has a bad radio link. Of ten datagrams three never arrive.
    see: From now on a red cross shows where one was lost. Nobody tells its sender.
  - at: 8s
    do: publish 0 can you hear me
    press: Let peer 0 speak again
    say: The same again. Will anybody miss it? The dots called SYNC are notes by which neighbours compare what they have.
    see: >-
      Copies were lost, and still everybody has it, or soon will: each peer has asked three neighbours to send it everything, and one copy is enough.
      Without loss it took a fraction of a second. Still less than a second? Then a copy came through to each, if by a longer way. Seconds? Then somebody lost all three, and
      got it when it compared notes.
  - at: 14s
    do: loss 0
    press: Make the links good again
    show: charts
    say: Make the links good again, and look at what the loss has cost.
    see: >-
      The first chart says when half of the peers, nearly all and the last one had each message. Loss costs little where another copy
      comes through, and seconds only if somebody has lost them all. The second says that everybody got both, the fourth how many datagrams were lost.
  - at: 20s
    do: partition 0-18 | 19
    press: Send peer 19 into a tunnel
    show: network
    say: Losing all copies is rare, so make it happen. Peer 19 drives into a tunnel, where nothing reaches it.
    see: Nobody tells its neighbours. They go on sending to it until it has been silent for long.
  - at: 21s
    do: publish 0 are you still there
    press: Let peer 0 speak once more
    say: Peer 0 speaks while peer 19 is in there. It takes a moment until it is clear who will not hear it.
    see: Everybody has it but peer 19, in grey. No copy could reach it, and it does not know that it lacks anything.
  - at: 27s
    do: heal
    press: Let it come out
    say: Let peer 19 come out, and watch the dots called SYNC around it.
    see: >-
      It compares notes with a neighbour, the two find the one message in which they differ, and the neighbour hands it over. That is
      repair: copies make it fast, comparing makes it sure.
lasts: 40s
checks: {coverage: 1, once-only: true}
