name: lesson-server
about: Napster's server dies and nobody finds anything any more; Gnutella has none that could.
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
      These peers have songs for each other. Who has which, only the server in the middle knows: whoever looks for one asks it, and it
      names somebody. Every two seconds ten of them look for a song. One more peer comes in.
    see: It told the server what it has. Watch the next round. Each search is one question to the middle, and in return a message for each who has the song. Nothing could be simpler.
  - round: 4
    do: kill server
    press: Switch the server off
    say: In July 2001 the server was switched off. Do the same.
    see: Every song is still there, on the same machines as before. Nobody can find one.
  - round: 6
    do: overlay gnutella
    press: Change to Gnutella
    say: >-
      Give the same people another program. In Gnutella there is no server: whoever looks for something asks a few neighbours, and they
      pass the question on to theirs.
    see: >-
      Watch the next round: everything is found again, a few hops away. With a server a round took some seventy messages. Now it takes
      about twenty times as many: the table of rounds counts them as soon as it is over.
  - round: 8
    do: kill 30%
    press: Switch a third off
    say: Whom would one have to switch off now? Try it with a third of them.
    see: >-
      A song that only they had is gone with them, and such a search gets no answer: the table counts only what can be found. All that the others have is still found: there is
      nobody left whose end would be the end of all.
checks: {reached-at-last: 1, healed-within: 2}
