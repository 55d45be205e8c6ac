name: lesson-seeds
about: The bootstrap servers die, and the network keeps working.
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
      The two diamonds are seeds, the bootstrap servers through which all peers joined. A new peer has to know at least one address.
      Peer 0 publishes while the seeds are running.
    see: Every peer has the message. The seeds only helped to forward it.
  - at: 6s
    do: kill seed 1
    press: Kill the first seed
    say: A service with one central server ends when that server does. Kill the first seed.
    see: A grey cross is where it was. The peers have each other's addresses, and do not need to ask it.
  - at: 8s
    do: kill seed 2
    press: Kill the second seed
    say: Now kill the second seed.
    see: No server is left.
  - at: 10s
    do: publish 0 still here
    press: Let peer 0 speak again
    say: Does peer 0 still reach all peers?
    see: >-
      It does. The peers have learned the addresses that at first only the seeds knew. This independence is the purpose of a
      peer-to-peer network.
  - at: 15s
    do: add
    press: Let a new peer join
    say: Can a new peer join without the seeds? It needs the address of any one peer, perhaps from a friend.
    see: Peer 20 has joined and has neighbours. Any peer can introduce others, so the network survives as long as two peers do.
lasts: 25s
checks: {coverage: 1, once-only: true, peers: 21}
