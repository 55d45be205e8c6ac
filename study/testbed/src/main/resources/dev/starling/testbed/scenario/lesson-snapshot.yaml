name: lesson-snapshot
about: How to record a consistent state of a network without a global view or a common clock.
lesson: true
world: simulated
transport: udp
peers: 6
topology: random:2
event:
  - at: 2s
    do: snapshot 0
    expect: {consistent: true, conserved: true}
    press: Take a snapshot
    show: snapshots
    say: >-
      Each of these six peers began with 1,000 tokens, and they pay each other all the time, as the dots on the links show. How many
      tokens are there now? No peer can ask all others at the same moment. Instead, peer 0 sends a marker, and each peer that receives
      one records its balance and forwards the marker.
    see: >-
      The peers recorded at different times, as the table shows, and the sum is still 6,000. Payments that were in flight are counted
      too, and nothing is counted twice.
  - at: 6s
    do: pause
    press: Stop time
    show: spacetime
    say: When did each peer record its balance? Stop time, and look at the space–time diagram.
    see: >-
      Time runs to the right; each line is a peer, and each arrow a message. Payments and markers are both grey STREAM messages. The
      violet line joins the moments at which the peers recorded, and is called a cut. It is not straight, yet no payment starts to the
      right of it and ends to the left.
  - at: 6s
    do: resume
    press: Let time go on
    say: >-
      Now draw a wrong cut. Above the picture, set Cut to "draw one". Find an arrow to the right of the new cut, and click just right of
      its tip. It turns red, because the message is received before the cut but sent after it. If it is a payment, that creates money
      from nothing.
    see: A cut is consistent if it contains no effect without its cause.
lasts: 12s
checks: {causality: true, parts: 1}
