name: lesson-server
about: Napster's server dies and all searches fail; Gnutella has no server that could die.
lesson: true
overlay: napster
world: simulated
peers: 24
rounds: 11
event:
  - round: 2
    do: join
    press: Let one more come in
    say: >-
      These peers share songs. Only the server in the middle knows which peer has which song, so every search goes to it. Every two
      seconds, ten peers search for a song. Now one more peer joins.
    see: >-
      It has sent its list of songs to the server. Watch the next round. Each search is one request to the server, which responds with
      one message for each peer that has the song.
  - round: 4
    do: kill server
    press: Switch the server off
    say: In July 2001 the server was switched off. Do the same.
    see: Every song is still on the same machines as before, but no peer can find one.
  - round: 6
    do: overlay gnutella
    press: Change to Gnutella
    say: >-
      Give the same people another program. Gnutella has no server. A peer sends its query to a few neighbours, and they forward it to
      theirs.
    see: >-
      Watch the next round. Everything is found again, a few hops away. With a server, a round took some seventy messages. Now it takes
      about twenty times as many, as the table of rounds shows when the round ends.
  - round: 8
    do: kill 30%
    press: Switch a third off
    say: Which peers would have to be switched off now? Try it with a third of them.
    see: >-
      A song that only those peers had is gone, and the table counts only searches that can succeed. All other songs are still found,
      because the network has no single point of failure.
checks: {reached-at-last: 1, healed-within: 2}
