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
      Each dot is a peer, a program on somebody's machine. Lines join neighbours, who know each other. Nobody knows all, and there is no
      server. Peer 0 is about to say something to everybody. Time will pass slowly, so that you can watch.
    see: >-
      The neighbours had it first, then theirs. Each such step is a hop and has its colour. The hops reach more and more peers, until
      few are left who do not have it: that is why the curve is an S.
  - at: 6s
    do: publish 20 hello back
    press: Let peer 20 answer
    say: Now peer 20 speaks, at another place in the network. Will it take much longer?
    see: It did not. Wherever one begins, a few hops are enough, and a network ten times as large needs only about three more.
  - at: 11s
    do: topology ring
    press: Make it a ring
    say: Give everybody just two neighbours, and make a ring of them.
    see: There is no short way from one side to the other any more.
  - at: 16s
    do: publish 0 round and round
    press: Let peer 0 speak again
    say: Peer 0 speaks again, and as many peers listen as before. How many hops will it take now?
    see: >-
      It went around on both sides, and the last one is twenty hops away. No hop reached more than two peers, so that the curve is
      nearly a straight line. Some links across are what makes a network quick.
checks: {coverage: 1, once-only: true, peers: 40}
