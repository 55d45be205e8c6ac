name: lesson-seeds
about: The servers that everybody began with die, and the network does not notice.
lesson: true
world: simulated
transport: udp
peers: 20
topology: random:3
event:
  - at: 1s
    do: publish 0 hello
    press: Let peer 0 speak
    say: >-
      The two diamonds are seeds, the servers that everybody has begun with: who comes into a network has to know somebody. Peer 0 speaks
      while they are there.
    see: Everybody has it. The seeds have only helped to pass it on.
  - at: 6s
    do: kill seed 1
    press: Kill the first seed
    say: A service with one server in the middle ends with it. Kill the first seed.
    see: A grey cross is where it was. The peers have each other's addresses, and do not need to ask.
  - at: 8s
    do: kill seed 2
    press: Kill the second seed
    say: And the second one.
    see: Now there is nobody in the middle.
  - at: 10s
    do: publish 0 still here
    press: Let peer 0 speak again
    say: Does peer 0 still reach everybody?
    see: It does. What only the seeds knew at first, the peers have learned from them. This is what peer-to-peer is for.
  - at: 15s
    do: add
    press: Let somebody new come in
    say: Can somebody new come in, without the seeds? One needs the address of any peer, perhaps from a friend.
    see: Peer 20 is there, and has neighbours. Any peer can introduce others, so that a network lives as long as two of them do.
lasts: 25s
checks: {coverage: 1, once-only: true, peers: 21}
