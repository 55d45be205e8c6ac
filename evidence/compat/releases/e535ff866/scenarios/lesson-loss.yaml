name: lesson-loss
about: The network loses 30 % of the datagrams, and every peer still receives every message.
lesson: true
world: simulated
transport: udp
peers: 20
topology: random:3
patience: 5s
event:
  - at: 1s
    do: publish 0 all is well
    press: Publish from peer 0
    say: >-
      Peers exchange UDP datagrams, which are small packets whose delivery is not guaranteed (RFC 768). At first, none are lost. How long
      will a message take to reach all peers?
    see: >-
      Every peer had the message after a few hops, and the time is shown beside the picture. The two diamonds are bootstrap nodes, which
      introduce new peers and also forward messages.
  - at: 6s
    do: loss 30%
    press: Lose 30 % of the datagrams
    say: Now every peer has a bad radio link, which loses three of ten datagrams.
    see: From now on, a red cross marks each lost datagram. Its sender is not notified.
  - at: 8s
    do: publish 0 can you hear me
    press: Publish again
    say: >-
      Peer 0 publishes again. Will any peer miss the message? The SYNC dots are messages with which neighbours compare their caches.
    see: >-
      Copies were lost, and still every peer has it, or soon will. Each peer has asked three neighbours to forward everything, and one
      copy is enough. If delivery took less than a second, a copy reached every peer, perhaps by a longer path. If it took seconds, a peer
      lost all three copies and got the message when it compared caches.
  - at: 14s
    do: loss 0
    show: charts
    press: End the loss
    say: End the loss, and look at the charts. What has the loss cost?
    see: >-
      The first chart shows when half of the peers, nearly all and the last one had each message. Loss costs little if another copy
      arrives, and seconds only if a peer loses all copies. The second chart shows that every peer got both messages, and the fourth how
      many datagrams were lost.
  - at: 20s
    do: partition 0-18 | 19
    show: network
    press: Disconnect peer 19
    say: Losing all copies is rare, so make it happen. Peer 19 drives into a tunnel, where nothing reaches it.
    see: Its neighbours are not notified. They keep sending to it until it times out.
  - at: 21s
    do: publish 0 are you still there
    press: Publish a third message
    say: >-
      Peer 0 publishes while peer 19 is in the tunnel. Will peer 19 notice that it misses a message? The step waits a moment for late
      deliveries.
    see: >-
      No. Every peer has the message except peer 19, in grey. No copy could reach it, and it does not know that it has missed anything.
  - at: 27s
    do: heal
    press: Reconnect peer 19
    say: Peer 19 leaves the tunnel. How will it learn of the message? Watch the SYNC dots around it.
    see: >-
      It compares its cache with a neighbour's, and the neighbour sends the one message in which they differ. Redundant copies make
      delivery fast, and this repair makes it reliable (Birman et al., "Bimodal Multicast", 1999).
lasts: 40s
checks: {coverage: 1, once-only: true}
