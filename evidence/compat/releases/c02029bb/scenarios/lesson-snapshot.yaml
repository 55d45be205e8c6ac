name: lesson-snapshot
about: How to take a picture of a network in which nobody sees all, at no common time.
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
      Each of these six peers began with 1,000 tokens, and they pay each other all the time: the dots on the links. How many are there now? Nobody
      can ask all at the same moment. Peer 0 sends a marker instead, and whoever gets one writes down what it has and passes the marker on.
    see: >-
      They wrote at different times, as the table says, and still the sum is right: 6,000. What was under way when they wrote is counted, too,
      and nothing twice.
  - at: 6s
    do: pause
    press: Stop time
    show: spacetime
    say: When did each of them write? Stop time, and look at it from the side.
    see: >-
      Time runs to the right; each line is a peer, each arrow a message. Payments and markers look alike: both are grey, and called
      STREAM. The violet line joins the moments at which they wrote. It is called a cut. It is not straight, and yet no payment begins to the right of it and ends to the left.
  - at: 6s
    do: resume
    press: Let time go on
    say: >-
      Now do it wrongly. Above the picture, set Cut to "draw one". Find an arrow to the right of the new cut, and click just right of its
      tip. It turns red: a message that somebody has received and nobody has sent. If it is a payment, that is money out of nowhere.
    see: A cut is right when it holds no effect without its cause. That is all that "consistent" means.
lasts: 12s
checks: {causality: true, parts: 1}
