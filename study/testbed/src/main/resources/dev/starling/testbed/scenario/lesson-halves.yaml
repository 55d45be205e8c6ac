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
      Peers 0 to 9 are on one side of the sea, and 10 to 19 on the other. Now the cable between them breaks, and no traffic passes
      between the halves. The two diamonds are seeds, which another lesson explains.
    see: >-
      No peer has failed. Each half keeps running, and cannot tell whether the other peers are dead or only unreachable. A red cross
      marks each message that did not get through.
  - at: 3s
    do: publish 0 only we hear this
    press: Let peer 0 speak
    say: Peer 0 publishes a message. Which peers receive it? It takes a moment until it is clear that no others will.
    see: >-
      The message stays in its own half, where any peer that missed it gets it from a neighbour within seconds. The other half, in grey,
      does not even know that it exists.
  - at: 8s
    do: heal
    press: Mend the cable
    say: Mend the cable, and watch the peers that missed the message.
    see: >-
      Neighbours compare their caches with small SYNC messages and send each other what is missing. The message did not have to be
      published again, because any peer that has it can supply it.
  - at: 18s
    do: publish 10 together again
    press: Let peer 10 speak
    say: Peer 10 was on the other side. Which peers receive its message now?
    see: All of them. A network without a centre recovers completely from a partition.
lasts: 28s
checks: {coverage: 1, cuts-hold: true, once-only: true, parts: 1}
