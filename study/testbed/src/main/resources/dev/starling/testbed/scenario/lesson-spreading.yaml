name: lesson-spreading
about: How a message spreads, from neighbour to neighbour, without a server.
lesson: true
world: simulated
transport: tcp
peers: 40
topology: random:3
event:
  - at: 1s
    do: publish 0 hello
    press: Let peer 0 say hello
    say: >-
      Each dot is a peer, a program on a user's machine. Lines join neighbours, which know each other. No peer knows all others, and
      there is no server. Peer 0 is about to send a message to all peers. Time will pass slowly, so that you can watch.
    see: >-
      Its neighbours received the message first, then their neighbours. Each such step is a hop and has its own colour. Each hop reaches
      more peers, until few are left without the message, which is why the curve is S-shaped.
  - at: 6s
    do: publish 20 hello back
    press: Let peer 20 answer
    say: Now peer 20 publishes, from another place in the network. Will it take much longer?
    see: It did not. A few hops are enough from any peer, and a network ten times as large needs only about three more.
  - at: 11s
    do: topology ring
    press: Make it a ring
    say: Give every peer just two neighbours, so that they form a ring.
    see: There is no short path from one side to the other any more.
  - at: 16s
    do: publish 0 round and round
    press: Let peer 0 speak again
    say: Peer 0 publishes again, to as many peers as before. How many hops will it take now?
    see: >-
      The message went around both sides, and the last peer is twenty hops away. No hop reached more than two peers, so the curve is
      nearly a straight line. A few links across the network are what makes it fast.
checks: {coverage: 1, once-only: true, peers: 40}
