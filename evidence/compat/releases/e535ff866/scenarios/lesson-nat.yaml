name: lesson-nat
about: Two peers behind home routers connect by hole punching, or through a relay if their NATs are symmetric.
demo: nat
event:
  - do: dial
    press: Dial Bob directly
    expect: {path: none}
    check: The direct dial fails
    say: >-
      Alice and Bob are at home, each behind a router that does network address translation (NAT). Bob reads the computer's address to
      Alice over the phone, and she sends it checks, which are small test packets. Will they arrive?
    see: >-
      No. {bobPrivate} is a private address (RFC 1918), which many homes use at once, so the internet has no route to it. Alice's router
      has added a row to its table. It does so for every outgoing flow, and it admits only packets that match a row.
  - do: stun
    press: Ask the STUN server
    expect: {matchesTables: true}
    check: STUN reveals the addresses in the routers' tables
    say: >-
      A router replaces the private source address with a public one, which the peer cannot see. Each peer now sends a request to a
      public server. How can that tell it its public address?
    see: >-
      The server copies the source address of the request into its response. That is STUN (RFC 8489). Alice is seen at {alicePublic} and
      Bob at {bobPublic}, as the new rows show. Those rows also let the responses in.
  - do: signal
    press: Exchange the addresses
    expect: {exchanged: true}
    check: The server carries the signalling
    say: Each peer knows its own public address, but not the other's. They still cannot reach each other. Who can pass the addresses on?
    see: >-
      The server can, because both routers already have a row that admits its packets. This exchange is called signalling. It takes a
      few hundred bytes, however much data follows.
  - do: punch alice
    press: Let Alice send first
    expect: {path: none}
    check: Bob's router drops unsolicited packets
    say: >-
      Alice now sends checks to Bob's public address {bobPublic}. Look at the table of Bob's router. Will
      it let them in?
    see: >-
      No, because it admits only the server. But Alice's own router now has a row that admits packets from Bob. That row is the hole in
      "hole punching".
  - do: punch bob; send Hello, Bob
    press: Let Bob send too
    expect: {path: direct, delivered: true}
    check: The hole punch succeeds
    say: Now Bob sends checks to Alice's public address, and then Alice sends a message. What does each router do this time?
    see: >-
      Bob's first check opens Bob's router, and Alice's router takes it for a response. The message then takes {directMs} ms, without
      the server (Ford, Srisuresh and Kegel, "Peer-to-Peer Communication Across Network Address Translators", 2005). ICE (RFC 8445) runs
      these steps for every WebRTC call.
  - do: routers symmetric; stun; signal
    press: Switch to symmetric NATs
    expect: {matchesTables: true, exchanged: true}
    check: STUN and signalling also work behind symmetric NATs
    say: >-
      Those were cone NATs, which give a socket one public port for all destinations. A symmetric NAT chooses a new port for each
      destination (RFC 4787 calls this address and port-dependent mapping). Do STUN and signalling still work?
    see: They do. The peers have exchanged {alicePublic} and {bobPublic}, and nothing looks different yet.
  - do: punch
    press: Punch from both sides
    expect: {path: none}
    check: The hole punch fails between symmetric NATs
    say: Both peers send checks to the addresses that STUN revealed. Watch the public ports in the tables. Will the punch succeed?
    see: >-
      No. Bob expects Alice at {alicePublic}, but her router uses that port only for the server, and sends her checks from {aliceEntry}.
      Bob's router does the same. Each hole is open for the wrong port, so all checks are dropped.
  - do: turn; signal
    press: Allocate a relay
    expect: {exchanged: true}
    check: Bob gets a relayed address
    say: Both peers can still reach the server. What could it do, besides reporting and passing on addresses?
    see: >-
      It can relay. Bob has allocated {bobRelayed} on the server with TURN (RFC 8656), and has signalled that address too. The server
      forwards what arrives there along the flow that Bob has opened.
  - do: punch; send Hello again
    press: Connect through the relay
    expect: {path: relayed, delivered: true}
    check: The relay takes over
    say: The peers check all addresses again, and Alice sends a message. Which path will it take?
    see: >-
      The direct checks fail again, and the relayed ones succeed. The message takes {relayedMs} ms, and the server pays for every byte.
      That is why ICE tries all paths together, and uses the relay only if no direct path works.
