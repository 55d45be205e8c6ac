name: lesson-gossip
about: Push gossip wastes copies on its search for the last peers, whereas pull gossip lets those peers ask.
demo: gossip
event:
  - do: spread 50%
    press: Push to half of the peers
    expect: {atMostDoubled: true, requests: 0}
    check: The informed peers at most double in a round
    say: >-
      Peer 0 has a message for 31 others. With push gossip, every peer that has the message sends it to one random peer in each round. How
      many rounds will it take to inform half of the peers?
    see: >-
      After {rounds} rounds, {informed} peers have it. At first, most copies reach a peer that lacks the message, so the number of informed
      peers can double in each round.
  - do: spread 100%
    press: Push to the rest
    expect: {informed: 32}
    check: Push reaches every peer
    say: >-
      At least half of the peers are sending now, so there is a copy for each remaining peer. Will one more round be enough?
    see: >-
      No, the last peer gets the message in round {rounds}. The senders do not know which peers lack it, so {duplicates} of the {copies}
      copies were duplicates. Even when all others send, they miss the last peer in about a third of the rounds.
  - do: start pull; spread 50%
    press: Pull to half of the peers
    expect: {duplicates: 0}
    check: Pull sends the message only to peers that lack it
    say: >-
      Start again with pull gossip. In each round, every peer tells one random peer which messages it has, and asks for any others. Will
      most of these requests be useful?
    see: >-
      No. Only {copies} of {requests} requests got a copy, in {rounds} rounds. Nothing happens until some peer asks peer 0. The peers must
      also keep asking while there is no new message, whereas push is silent until one is published.
  - do: spread 100%
    press: Pull to the rest
    expect: {informed: 32, copies: 31, duplicates: 0}
    check: Each peer receives exactly one copy
    say: >-
      Now a request is likely to reach a peer that has the message. How many duplicates will pull cause?
    see: >-
      None: {copies} copies have informed all peers by round {rounds}. A peer stays uninformed only if it asks another uninformed peer.
      Their share is thus roughly squared in each round: a half, a quarter, a sixteenth.
  - do: compare
    press: Compare among 1,000 peers
    expect: {pullEndsFaster: true, fastest: push-pull}
    check: Pull ends faster than push, and both together are fastest
    say: >-
      One small run depends on chance, so take the mean of 20 runs among 1,000 peers. Does push or pull reach the second half of the peers
      sooner?
    see: >-
      Pull does, in {pullSecondHalf} rounds against {pushSecondHalf}. Doing both is fastest overall, and pays for duplicates as well as
      requests (Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", 1987).
