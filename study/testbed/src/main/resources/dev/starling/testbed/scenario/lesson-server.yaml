name: lesson-server
about: Napster's central server fails and all searches stop, whereas Gnutella has no single point of failure.
lesson: true
overlay: napster
world: simulated
peers: 24
rounds: 11
event:
  - round: 2
    do: join
    press: Add a peer
    say: >-
      These peers share songs with Napster's protocol. Only the server in the middle knows which peer has which song. Every two seconds,
      ten peers search for a song. Now one more peer joins. Where will it send its list of songs?
    see: >-
      It has sent the list to the server. Watch the next round. Each search is one request to the server, which responds with one message
      for each peer that has the song.
  - round: 4
    do: kill server
    press: Switch the server off
    say: >-
      Napster switched its servers off in July 2001, after losing the case A&M Records v. Napster. Will the peers still find songs without
      the server?
    see: No. Every song is still on the same machines as before, but no peer can find one.
  - round: 6
    do: overlay gnutella
    press: Change to Gnutella
    say: >-
      Give the same users another program. Gnutella has no server. A peer sends its query to a few neighbours, and they forward it to
      theirs (Clip2, "The Gnutella Protocol Specification v0.4", 2001). What will a search cost without a server?
    see: >-
      Watch the next round. Every song that some peer has is found again, a few hops away. With a server, a round took about seventy
      messages. Now it takes about twenty times as many, as the table of rounds shows when the round ends.
  - round: 8
    do: kill 30%
    press: Switch 30 % of the peers off
    say: Gnutella has no server to switch off. Will searches still succeed if 30 % of the peers fail?
    see: >-
      They do. A song that only those peers had is gone, and the table says how many searches could not succeed. Gnutella withstands random
      failures well, but not the loss of its best-connected peers (Saroiu, Gummadi and Gribble, "A Measurement Study of Peer-to-Peer File
      Sharing Systems", 2002). The next lesson follows a single query, hop by hop.
checks: {reached-at-last: 1, healed-within: 2}
