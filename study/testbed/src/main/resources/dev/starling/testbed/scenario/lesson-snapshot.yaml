name: lesson-snapshot
about: The Chandy–Lamport algorithm records a consistent global state without a common clock.
lesson: true
world: simulated
transport: tcp
peers: 6
topology: random:2
event:
  - at: 2s
    do: snapshot 0
    expect: {consistent: true, conserved: true}
    press: Take a snapshot
    say: >-
      Each of these six peers began with 1,000 tokens, and they pay each other all the time (the gold PAYMENT dots). Peer 0 will record
      its balance and send a marker, a violet diamond, on each link. Every other peer does the same when its first marker arrives. Will
      the six balances add up to 6,000?
    see: >-
      Only if no payment was in flight. A pink payment left before its sender recorded and arrived after its receiver did, so neither
      balance has it. The receiver records it as the state of that channel, shown in pink, and the total is 6,000 again. This is the
      algorithm of Chandy and Lamport ("Distributed Snapshots: Determining Global States of Distributed Systems", 1985).
  - at: 6s
    do: pause
    show: spacetime
    press: Pause the simulation
    say: >-
      A peer records each incoming channel from the moment at which it records its balance until that channel's marker arrives. No peer
      stopped paying, and none looked at a clock. Did all peers record at the same time?
    see: >-
      No. Time runs to the right, each line is a peer, and each arrow is a message. A MARKER is violet and a PAYMENT is gold. The thick
      line joins the moments at which the peers recorded, and is called a cut. It is not straight, yet no payment starts to the right of
      it and ends to the left. Payments that cross it the other way are the recorded ones, in pink.
  - at: 6s
    do: resume
    show: network
    press: Resume the simulation
    say: >-
      Now draw a wrong cut. Above the picture, set Cut to "draw your own". Find an arrow to the right of the new cut, and click just right
      of its tip. It turns red, because the message is received before the cut but sent after it. What would such a payment do to
      the total?
    see: >-
      Its tokens would be counted twice, at the sender and at the receiver. A cut is consistent if it contains the sending of every
      message whose receipt it contains.
  - at: 8s
    do: snapshot 3
    expect: {consistent: true, conserved: true}
    press: Let peer 3 take a snapshot
    say: >-
      Any peer can start a snapshot. Watch the order of the marker and the PAYMENT dots on each link. Why does Chandy–Lamport never produce
      a wrong cut?
    see: >-
      These channels are streams over TCP, so no payment overtakes a marker. Over UDP, one can. Each payment must then say whether its
      sender has already recorded (Lai and Yang, "On Distributed Snapshots", 1987). To see that algorithm, leave the lesson, choose
      the protocol SRP and take a snapshot.
lasts: 12s
checks: {causality: true, parts: 1}
