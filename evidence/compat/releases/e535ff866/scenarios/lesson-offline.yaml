name: lesson-offline
about: A group message waits in other peers' caches, and reaches a member after its author has left.
demo: offline
event:
  - do: leave bob; publish 2h Meet at noon
    press: Let Alice write to Bob
    expect: {holders: 6, othersDecrypted: 0, bobRead: 0}
    check: Peers outside the group store the message, but cannot read it
    say: >-
      Alice and Bob share the secret key of a group. Peers 1 to 6 use the same application, but are not in that group. The two diamonds
      are bootstrap nodes, which store nothing here. Bob goes offline, and Alice publishes a message. What will the other peers do with it?
    see: >-
      All {holders} forward it and keep a copy in their caches. They lack the key, so they see only encrypted bytes, as the table shows.
      This is store-and-forward delivery in the Stream Relay Protocol (SRP), which Socket Supply Co. published in the
      npm package @socketsupply/socket.
  - do: leave alice; wait 10m
    press: Let Alice leave
    expect: {holders: 6, aliceOnline: false, bobRead: 0}
    check: The message outlasts its author's session
    say: Alice closes her laptop, and ten minutes pass. No member of the group is online, and there is no server. Is the message lost?
    see: No. {holders} peers still hold it. They do not know who it is for, and keep it for up to two hours, which is its lifetime.
  - do: join 7-10; leave 1-6
    press: Replace all the peers
    expect: {holders: 4, othersDecrypted: 0}
    check: The message outlasts all peers that first received it
    say: Peers come and go. Four new ones join, and then all six that were online when Alice published leave. Does any copy remain online?
    see: >-
      {holders} copies do. Neighbours compare summaries of their caches (SYNC) and send each other what is missing, so each new peer got
      a copy. This is called anti-entropy (Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", 1987).
  - do: join bob
    press: Let Bob return
    expect: {bobNew: 1, bobText: Meet at noon, aliceOnline: false}
    check: Bob reads the message while Alice is offline
    say: Bob comes back. Alice is still offline, and none of the online peers has ever met her. Will the message arrive?
    see: >-
      It does. {bobSupplier} supplied it in the same comparison that every new neighbour gets, and Bob's key decrypted it. Alice and Bob
      were never online together after she wrote it.
  - do: leave bob; join alice; publish 5m Running late; leave alice
    press: Publish with a short lifetime
    expect: {holders: 4, bobRead: 1}
    check: The second message is cached too
    say: >-
      Caches are limited, so every message has a lifetime. Bob leaves again. Alice returns, publishes a message that lives for at most
      five minutes, and leaves. How many peers will hold it?
    see: Again, all {holders} that are online do. Each now stores two messages that it cannot read.
  - do: wait 10m; join bob
    press: Let Bob return too late
    expect: {holders: 0, bobNew: 0, bobRead: 1}
    check: An expired message is deleted and not delivered
    say: Bob returns after ten minutes. Will the second message arrive?
    see: >-
      No. Every online peer has deleted it, and nothing tells Bob that it existed. Offline delivery is best effort: it needs a copy to
      stay online until the recipient returns, within the message's lifetime.
