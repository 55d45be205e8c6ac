name: lesson-gnutella
about: One query floods the network until its TTL runs out, and a hit returns along the reverse path.
demo: gnutella
event:
  - do: query 3; hop
    press: Send the Query
    expect: {reached: 2, copies: 2}
    check: The Query goes to every neighbour
    say: >-
      Peer 0 wants a song that peers 7 and 9 have. Gnutella has no index, and each peer knows only its neighbours. Where will peer 0 send
      its Query?
    see: >-
      To all its neighbours. The Query has a random id, its GUID, and a time to live (TTL), which is 3 here. Each receiver remembers the
      GUID and the neighbour that it came from (Clip2, "The Gnutella Protocol Specification v0.4", 2001).
  - do: hop
    press: Forward it
    expect: {reached: 5, copies: 8, duplicates: 3}
    check: A peer drops a GUID that it has seen
    say: >-
      Peers 1 and 2 lower the TTL to 2, and forward the Query on all their other links. What will peer 4 do with its two copies?
    see: >-
      It accepts the first, and drops the second because it knows the GUID. Peers 1 and 2 also drop each other's copies. The crosses mark
      these {duplicates} duplicates, which would otherwise multiply in every cycle of the network.
  - do: hop
    press: Forward it again
    expect: {reached: 8, copies: 13, missed: peers 9 and 10}
    check: The Query has reached the peers within three hops
    say: >-
      Peers 3, 4 and 5 now forward the Query with a TTL of 1. Will the Query ever reach both peers that have the song?
    see: >-
      No. Peers 6, 7 and 8 lower the TTL to 0, so they search their own files but do not forward the Query. It misses {missed}. The TTL
      limits the cost of a search, and also what the search can find.
  - do: finish
    press: Send the QueryHit
    expect: {hits: 1, hitPath: 7 → 4 → 1 → 0, copies: 13}
    check: The flood has ended, and the hit takes the reverse path
    say: >-
      Peer 7 has the song, but the Query does not say which peer is searching. How can peer 7's QueryHit find peer 0?
    see: >-
      It takes the reverse path, {hitPath}. The QueryHit has the Query's GUID, and each peer passes it to the neighbour in the table. It
      contains peer 7's address, from which peer 0 can download the song directly over HTTP.
  - do: push; finish
    press: Send a Push
    expect: {pushPath: 0 → 1 → 4 → 7}
    check: The Push retraces the path of the hit
    say: >-
      Suppose that peer 7 is behind a firewall or a NAT. How can peer 0 get the song if it cannot connect to peer 7?
    see: >-
      It sends a Push along {pushPath}, because each peer also remembers where peer 7's hit came from. The Push asks peer 7 to open the
      connection instead. That fails if peer 0 cannot accept connections either.
  - do: query 7; finish
    press: Search with a TTL of 7
    expect: {hits: 2, reached: 10, copies: 20, duplicates: 10}
    check: A larger TTL finds more, and half of the copies are wasted
    say: >-
      Gnutella's customary TTL was 7. How many copies will it take to reach all ten other peers?
    see: >-
      It takes {copies}, of which {duplicates} are duplicates, and both peers with the song respond. A flood uses every link within its
      reach. Later versions therefore flood only among well-connected ultrapeers.
  - do: query 3; hop; hop; hop; crash 4; finish
    press: Break the reverse path
    expect: {reached: 8, hits: 0}
    check: A hit is lost with its reverse path
    say: >-
      Peer 0 repeats its first search, but peer 4 crashes after it has forwarded the Query. Will the hit go through peers 5 and 2 instead?
    see: >-
      No. Peer 7 remembers only the neighbour that sent the first copy, so the hit is lost. Peer 0 must search again with a new GUID.
