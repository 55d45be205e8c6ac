name: lesson-loss
about: Three of ten datagrams are lost, and every peer still receives every message.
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
    say: Peers exchange datagrams, which are small packets whose delivery is not guaranteed. At first, none are lost.
    see: >-
      Every peer had the message after a few hops; the time is shown beside the picture. The two diamonds are seeds, servers that
      introduce new peers and also forward messages.
  - at: 6s
    do: loss 30%
    press: Lose three of ten
    say: Now every peer has a bad radio link, which loses three of ten datagrams.
    see: From now on, a red cross marks each lost datagram. Its sender is not notified.
  - at: 8s
    do: publish 0 can you hear me
    press: Let peer 0 speak again
    say: Publish again. Will any peer miss the message? The SYNC dots are messages with which neighbours compare their caches.
    see: >-
      Copies were lost, and still every peer has it, or soon will. Each peer has asked three neighbours to send it everything, and one
      copy is enough. If delivery again took less than a second, a copy reached every peer, perhaps by a longer path. If it took
      seconds, a peer lost all three copies and got the message when it compared caches.
  - at: 14s
    do: loss 0
    press: Make the links good again
    show: charts
    say: Make the links good again, and look at what the loss has cost.
    see: >-
      The first chart shows when half of the peers, nearly all and the last one had each message. Loss costs little if another copy
      arrives, and seconds only if a peer loses all copies. The second chart shows that every peer got both messages, and the fourth how
      many datagrams were lost.
  - at: 20s
    do: partition 0-18 | 19
    press: Send peer 19 into a tunnel
    show: network
    say: Losing all copies is rare, so make it happen. Peer 19 drives into a tunnel, where nothing reaches it.
    see: Its neighbours are not notified. They keep sending to it until it times out.
  - at: 21s
    do: publish 0 are you still there
    press: Let peer 0 speak once more
    say: Peer 0 publishes while peer 19 is in the tunnel. It takes a moment until it is clear which peer will miss the message.
    see: Every peer has it except peer 19, in grey. No copy could reach it, and it does not know that it has missed anything.
  - at: 27s
    do: heal
    press: Let it come out
    say: Let peer 19 come out, and watch the SYNC dots around it.
    see: >-
      It compares its cache with a neighbour's, they find the one message in which they differ, and the neighbour sends it. Redundant
      copies make delivery fast, and this repair makes it reliable.
lasts: 40s
checks: {coverage: 1, once-only: true}
