name: lesson-kademlia
about: A distributed hash table finds the peers nearest to a key in a few steps, even after a third of them have crashed.
demo: kademlia
event:
  - do: distance 0
    press: Measure distances from peer 0
    expect: {longestPrefix: true}
    check: The nearest peer shares the longest prefix
    say: >-
      A distributed hash table (DHT) stores each record at the peers whose IDs are nearest to its key. These 48 peers have random 256-bit
      IDs. The tree sorts them by their bits, with the first bit at the centre. Kademlia's distance is the XOR of two IDs, read as a number.
      Where in the tree is the peer nearest to peer 0?
    see: >-
      It is peer {nearest}, on the same branch. Equal leading bits cancel out in the XOR, so each further shared bit halves the
      largest possible distance. The distance has nothing to do with geography (Maymounkov and Mazières, "Kademlia: A Peer-to-peer
      Information System Based on the XOR Metric", 2002). The tables use only the first 16 bits, so two IDs can look equal.
  - do: buckets 0
    press: Show the buckets of peer 0
    expect: {largestBucket: 4}
    check: A bucket holds at most k contacts
    say: >-
      No peer knows all others. Bucket i holds up to k contacts whose IDs share exactly i leading bits with the peer's own. Here k is 4,
      and the paper suggests 20. Which part of the network will peer 0 know best?
    see: >-
      It knows its own neighbourhood best. Bucket 0 covers the far half of the tree, with {farHalf} peers, but holds only 4. Each further
      bucket covers half as much, and fills as the peer meets others. Peer 0 has only {contacts} contacts, and a network twice as large
      would add about one bucket.
  - do: lookup 0 movie.mkv
    press: Look up "movie.mkv"
    expect: {foundNearest: true}
    check: The lookup finds the nearest peer
    say: >-
      Peer 0 hashes a file name to a key, and wants the 4 peers nearest to it. It asks its nearest contact, which names the nearest peers
      that it knows. It sends one request at a time here, whereas the paper sends three. How many of the 47 others will it have to ask?
    see: >-
      It asked {requests}, and reached the nearest, peer {nearest}, in {hops} hops. Each arrow leads from a peer to one that it named. A
      referral helps because the responder knows its own part of the tree better. The lookup ends when the 4 nearest candidates have all
      responded.
  - do: crash 16
    press: Crash a third of the peers
    expect: {running: 32}
    check: A third of the peers are gone
    say: Now 16 of the 48 peers crash without notice. What happens to the routing table of peer 0?
    see: >-
      Nothing happens yet. Of its {contacts} contacts, {stale} have crashed, and it will notice that only when they fail to respond. The
      other peers will also keep naming crashed peers.
  - do: lookup 0 movie.mkv
    press: Look it up again
    expect: {foundNearest: true}
    check: The lookup still finds the nearest running peer
    say: Peer 0 repeats the same lookup with these stale tables. Will it still find the running peer nearest to the key?
    see: >-
      It does. Of its {requests} requests, {unanswered} got no response, and it went on with the next candidate each time. The timeouts
      stretched the lookup to {seconds} s, which is why real nodes send several requests at once.
  - do: survey file
    press: Let every peer look up a key
    expect: {lookups: 32}
    check: Every running peer has made a lookup
    say: Was that luck? Each of the 32 running peers now looks up a different key. How many will find the nearest running peer?
    see: >-
      {correct} of {lookups} did, with {meanRequests} requests on average. A lookup can miss if all contacts or referrals towards its key
      have crashed. With a third gone, that happens to about one in 80 buckets of 4, and to fewer than one in a billion buckets of 20.
