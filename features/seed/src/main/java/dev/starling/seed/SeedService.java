package dev.starling.seed;

/** An optional service of a {@link Seed}. Every seed is also a bootstrap node for groups. This type is immutable and thread-safe. */
public enum SeedService {
    /** The libp2p circuit relay, and the rendezvous point for topics and documents, on TCP at the seed's port. */
    RELAY,
    /** The relay's QUIC listener, by default at the seed's port plus 1000. It runs only with {@link #RELAY}. */
    QUIC,
    /** The relay's webrtc-direct listener for browsers, by default at the seed's port plus 2000. It runs only with {@link #RELAY}. */
    WEBRTC,
    /** A Kademlia DHT server. It runs only with {@link #RELAY}, whose listeners it shares. */
    DHT,
    /** The STUN server, on two consecutive ports, by default 3478 and 3479. */
    STUN,
    /** The TURN server. It runs only with {@link #STUN}, whose first port it shares. */
    TURN,
    /** The magic-wormhole mailbox server, by default on port 4000. */
    MAILBOX,
    /** The magic-wormhole transit relay, by default on port 4001. */
    TRANSIT
}
