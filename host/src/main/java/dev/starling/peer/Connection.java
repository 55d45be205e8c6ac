package dev.starling.peer;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.libp2p.IdentifyMessage;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * An authenticated and encrypted libp2p connection to another peer, which multiplexes {@link Stream}s. This type is
 * thread-safe, and its methods do not block unless stated.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface Connection {
    /** Returns a number that identifies this connection within the local peer and is never reused. */
    long number();

    /** Returns the authenticated id of the remote peer. */
    PeerId remote();

    /** Returns the address of the remote end of this connection. */
    Multiaddr remoteAddress();

    /** Returns the address of the local end of this connection. */
    Multiaddr localAddress();

    /** Returns whether the local peer dialed this connection. */
    boolean outbound();

    /**
     * Returns whether this connection goes through a relay, which may close it at its {@link #relayLimit}. If the two peers
     * can reach each other, they soon establish an additional direct connection. New streams then use the direct
     * connection, even if they are opened on this object.
     */
    default boolean relayed() {
        return remoteAddress().has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    /**
     * Returns the remaining allowance of a relayed connection. The result is empty for a direct connection and for a
     * relay without limits.
     */
    default Optional<RelayLimit> relayLimit() {
        return Optional.empty();
    }

    /** Returns the id of the security protocol, such as {@code /noise} or {@code /tls/1.0.0}. */
    String security();

    /** Returns the id of the stream multiplexer, such as {@code /yamux/1.0.0}. */
    String muxer();

    /** Returns whether the multiplexer was negotiated during the security handshake, which saves a round trip. */
    boolean earlyMuxer();

    /**
     * Opens a stream for the first of the given protocols that the remote peer supports, blocking for up to 30 seconds.
     * With a single protocol, the stream opens without waiting for confirmation. If the remote peer does not support
     * it, a later read or write fails with {@code PROTOCOL}.
     *
     * <p>If another connection to the same peer has replaced this one, for example after a mutual dial, the stream opens there, even
     * though {@link #isOpen} is false. That ends when the application calls {@link #close}.
     *
     * @param protocols one or more protocol ids, such as {@code /echo/1.0.0}, most preferred first
     * @throws PeerException with {@code PROTOCOL} if the remote peer supports none of them, {@code CLOSED} if the
     *     connection is closed, {@code BUSY} if a stream limit is reached, {@code RESET} if the remote peer resets the
     *     stream, or {@code TIMEOUT}
     */
    Stream open(String... protocols);

    /**
     * Opens a stream like {@link #open(String...)}, with this timeout instead of 30 seconds. It does not become the
     * stream's {@link Stream#timeout}.
     */
    Stream open(Duration timeout, String... protocols);

    /**
     * Returns the remote peer's identify message, including all changes that it had pushed before this call. The result completes when
     * the first message arrives, and fails if the peer sends none.
     */
    Pending<Identified> identified();

    /**
     * The remote peer's identify information, with all pushed updates applied. Instances are immutable and thread-safe.
     *
     * @param message the peer's addresses, supported protocols and agent version
     * @param recordVerified whether the peer sent a peer record that it has validly signed
     */
    record Identified(IdentifyMessage message, boolean recordVerified) {}

    /**
     * Measures the round-trip time with the libp2p ping protocol, which echoes 32 random bytes. Blocks until the
     * response arrives. Concurrent calls run one after another, because the protocol permits only one stream.
     *
     * @throws PeerException with {@code TIMEOUT} if no response arrives in time, {@code PROTOCOL} if the peer does not
     *     support ping or echoes other bytes, {@code RESET} or {@code CLOSED}
     */
    Duration ping(Duration timeout);

    /**
     * Returns a snapshot of what the transport has measured: the round-trip time, the lost packets, the congestion window and the MTU.
     * Only a direct QUIC connection has these values, and the map is empty for the others. The names are in docs/reference/counters.md.
     */
    default SortedMap<String, Long> counters() {
        return Collections.emptySortedMap();
    }

    /** Returns the number of streams that are in use on this connection. */
    int streamCount();

    /** Returns true until either side starts to close this connection or it fails. */
    boolean isOpen();

    /**
     * Starts a graceful close and returns immediately. No new streams can be opened. The connection closes when the
     * application has closed its streams and their data has been delivered.
     */
    void close();
}
