package dev.starling.peer;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.identify.IdentifyMessage;
import java.time.Duration;
import java.util.Optional;

/** A secure connection with another libp2p host. Safe to use from any thread. */
public interface Connection {
    /** Names the connection within its peer; never used twice. */
    long number();

    /** Who the other side has proven to be. */
    PeerId remote();

    Multiaddr remoteAddress();

    Multiaddr localAddress();

    /** Whether we have dialed it. */
    boolean outbound();

    /**
     * Whether it goes by way of a relay, which may end it at its {@link #limit}. Where the two can reach each other they get a direct
     * connection beside it within moments: streams opened from then on go there, also those opened on this one.
     */
    default boolean relayed() {
        return remoteAddress().has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    /** What its relay still carries; empty for a direct connection, and for a relay that has named no limit. */
    default Optional<RelayLimit> limit() {
        return Optional.empty();
    }

    /** {@code /noise} or {@code /tls/1.0.0}. */
    String security();

    /** {@code /yamux/1.0.0}. */
    String muxer();

    /** Whether the muxer was agreed on within the handshake. */
    boolean earlyMuxer();

    /**
     * Opens a stream for the first of these protocols that the other side speaks. With a single one it is open without
     * asking; should the other side not speak it, its use fails with {@code PROTOCOL}.
     *
     * @throws PeerException with {@code PROTOCOL} where none is spoken, {@code CLOSED}, {@code BUSY}, {@code TIMEOUT}
     */
    Stream open(String... protocols);

    /**
     * As {@link #open(String...)}, with this timeout instead of 30 seconds. It does not become the stream's {@link Stream#timeout}. The
     * connections of both worlds override the default implementation, which ignores the timeout.
     */
    default Stream open(Duration timeout, String... protocols) {
        return open(protocols);
    }

    /**
     * Returns the remote peer's identify message, including all changes that it had pushed before this call. The result completes when
     * the first message arrives, and fails if the peer sends none.
     */
    Pending<Identified> identified();

    /**
     * The other side's word about itself, as last pushed.
     *
     * @param recordVerified whether it came with a signed record that is its own and holds
     */
    record Identified(IdentifyMessage message, boolean recordVerified) {}

    /**
     * A round trip by the ping protocol: 32 random bytes there and back. Those who ask at once take turns, as the protocol
     * permits one stream for it.
     */
    Duration ping(Duration timeout);

    /** Streams open or being agreed on. */
    int streams();

    boolean isOpen();

    /** No new streams; closes once nobody here uses one any more and what was written to them has arrived. */
    void close();
}
