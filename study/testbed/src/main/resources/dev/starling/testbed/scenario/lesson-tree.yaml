name: lesson-tree
about: A spanning tree sends one copy to each peer, breaks when a peer crashes, and is repaired.
demo: tree
event:
  - do: settle
    press: Build the tree
    expect: {root: peer 0, treeLinks: 10, lastChangeSeconds: 30}
    check: The peers agree on one tree
    say: >-
      These 11 peers run Ethernet's Spanning Tree Protocol (STP, IEEE 802.1D). Each first takes itself for the root. They exchange hellos,
      accept the lowest number as the root, and choose the neighbour nearest to it as their parent. How many of the 15 links will the peers
      use?
    see: >-
      They use {treeLinks}, one from each peer to its parent, and block the others. The peers agree within a second, but a link waits
      {lastChangeSeconds} s before it forwards. That prevents loops while the tree may still change.
  - do: broadcast 0
    press: Broadcast a message
    expect: {reached: 10, copies: 10}
    check: Each peer receives exactly one copy
    say: >-
      A flood needs 20 copies to reach all peers of this network. How many copies will the tree need?
    see: >-
      It needs {copies}, one for each receiver. A tree has no cycle, so there are no duplicates.
  - do: crash 1; broadcast 0
    press: Crash peer 1 and broadcast
    expect: {reached: 3, missed: "peers 3, 4, 6, 7, 9 and 10"}
    check: A crash cuts off a whole subtree
    say: >-
      Peer 1 crashes without notice. Links still connect all other peers. Will the next message reach every running peer?
    see: >-
      No. It misses {missed}, which form peer 1's subtree. The spare links are still blocked, and the tree never sends this message again.
  - do: settle; broadcast 0
    press: Wait for the repair
    expect: {root: peer 0, treeLinks: 9, reached: 9, copies: 9}
    check: The repaired tree reaches all running peers
    say: >-
      The root sends a hello down the tree every 2 s, and a hello is valid for up to 20 s. How long will the repair take?
    see: >-
      It takes {lastChangeSeconds} s. The first hellos expire after {firstChangeSeconds} s, and the last peer has chosen its new
      parent after {lastParentSeconds} s. A link that was blocked then waits its 30 s. Afterwards, a message reaches all {reached} receivers
      again.
  - do: crash 0; settle; broadcast 2
    press: Crash the root
    expect: {root: peer 2, treeLinks: 8, reached: 8}
    check: The peers elect a new root
    say: >-
      All hellos come from the root. Can the tree survive without peer 0?
    see: >-
      Yes. When its hellos have expired, {root} has the lowest number and becomes the root. Unlike a central server, the root has a role
      that any peer can take.
  - do: start rstp; settle; crash 1; settle; broadcast 0
    press: Repeat the crash with RSTP
    expect: {root: peer 0, treeLinks: 9, reached: 9}
    check: RSTP repairs the same failure
    say: >-
      The Rapid Spanning Tree Protocol (RSTP) gives up on a neighbour after three missed hellos, and replaces the wait of 30 s with a
      handshake. How long will RSTP need after the crash of peer 1?
    see: >-
      It needs {lastChangeSeconds} s, nearly all of it to notice the crash. Messages are still lost in that time. Plumtree recovers them
      too, because it announces each message on the spare links.
