package dev.starling.datagram;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.libp2p.datagram.FlowCodec;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Exchanges the datagrams of one protocol with any number of peers, like a UDP socket whose addresses are peer ids. A datagram is encrypted
 * and authenticated. It arrives at most once and unchanged, but it may be lost or overtaken.
 *
 * <p>The socket connects when it needs to, and uses the best path: QUIC or WebRTC, then any other direct connection, then a relay.
 * It moves to a better path when one appears. On TCP and on a relay, a lost packet delays the datagrams behind it.
 *
 * <p>A datagram is dropped and counted once it has waited for the socket's <i>maximum delay</i>. That includes all queues from
 * {@link #send} to {@link #receive}, but not the path's shortest travel time.
 *
 * <p>This class is thread-safe, and only {@code connect} and {@code receive} block.
 */
public final class PeerDatagramSocket implements AutoCloseable {
    /** The largest payload, in bytes. */
    public static final int MAX_PAYLOAD_BYTES = FlowCodec.PAYLOAD_BYTES_MAX;

    /** The largest payload that travels in one packet. A larger one is split, and is lost if any of its packets is. */
    public static final int MAX_UNFRAGMENTED_BYTES = FlowCodec.FRAGMENT_BYTES;

    private static final Duration DEFAULT_MAX_DELAY = Duration.ofMillis(500);
    private static final Duration MAX_DELAY_MIN = Duration.ofMillis(10);
    private static final Duration MAX_DELAY_MAX = Duration.ofSeconds(10);
    private static final Duration FOREVER = Duration.ofDays(3650);

    private final Peer peer;
    private final DatagramService service;
    private final Subscription registration;

    private PeerDatagramSocket(Peer peer, DatagramService service) {
        this.peer = peer;
        this.service = service;
        registration = service.host.add(service);
    }

    /** Binds a socket like {@link #bind(Peer, String, Duration)}, with a maximum delay of 500 ms. */
    public static PeerDatagramSocket bind(Peer peer, String protocol) {
        return bind(peer, protocol, DEFAULT_MAX_DELAY);
    }

    /**
     * Binds a socket to a protocol, until the socket or the peer is closed.
     *
     * @param protocol a protocol id such as {@code /game/1.0.0}. Streams and datagrams can use the same id independently
     * @param maxDelay the time that a datagram may spend waiting, from 10 ms to 10 s. The smaller value of the two sides applies, and
     *     a datagram may spend half of it at the sender
     * @throws IllegalArgumentException if the delay is out of range
     * @throws PeerException with {@code UNSUPPORTED} if the protocol already has a socket, or {@code PROTOCOL} if its id is invalid
     */
    public static PeerDatagramSocket bind(Peer peer, String protocol, Duration maxDelay) {
        if (maxDelay.compareTo(MAX_DELAY_MIN) < 0 || maxDelay.compareTo(MAX_DELAY_MAX) > 0) {
            throw new IllegalArgumentException("the maximum delay must be from 10 ms to 10 s, but is " + maxDelay);
        }
        if (protocol.isEmpty()) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL, "the protocol id is empty; use one such as /game/1.0.0");
        }
        DatagramService service = new DatagramService(ProtocolHost.of(peer), protocol, maxDelay.toNanos());
        try {
            return new PeerDatagramSocket(peer, service);
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.UNSUPPORTED) {
                throw e;
            }
            throw new PeerException(e.code(), protocol + " already has a datagram socket; close that one first", e);
        }
    }

    /**
     * Sends a copy of the payload, without blocking. If there is no connection, the peer is looked up as in
     * {@link Peer#connect(PeerId, Duration)}, and datagrams that expire in the meantime are dropped. Use {@link #connect} to wait for a
     * path, or to learn why there is none.
     *
     * @throws PeerException with {@code TOO_LARGE} above {@link #MAX_PAYLOAD_BYTES}, {@code BAD_ADDRESS} for the local peer's id,
     *     {@code BUSY} if the socket is in use with 2,048 other peers, or {@code CLOSED}
     */
    public void send(PeerId to, byte[] payload) {
        if (payload.length > MAX_PAYLOAD_BYTES) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a datagram has at most " + MAX_PAYLOAD_BYTES + " bytes, but this one has " + payload.length
                            + "; split it or use a stream");
        }
        service.send(requireRemote(to), payload.clone());
    }

    private PeerId requireRemote(PeerId to) {
        if (to.equals(peer.peerId())) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, "a peer cannot send datagrams to its own id " + to);
        }
        return to;
    }

    /**
     * Blocks until a datagram arrives.
     *
     * @throws PeerException with {@code CLOSED} if the socket or the peer is closed, or {@code INTERRUPTED}
     */
    public Datagram receive() {
        return receive(FOREVER).orElseThrow();
    }

    /**
     * Blocks like {@link #receive()}, and returns empty if the timeout elapses first. With {@link Duration#ZERO}, it polls. If the
     * application does not receive, the oldest datagrams are dropped.
     */
    public Optional<Datagram> receive(Duration timeout) {
        return service.received.take(timeout);
    }

    /**
     * Blocks until datagrams can be sent to a peer. This is optional, and does not restrict the socket to that peer.
     *
     * @param timeout applies separately to the connection attempt and to the protocol negotiation
     * @return the connection that carries the datagrams now
     * @throws PeerException with {@code PROTOCOL} if the peer has no socket for this protocol, {@code RESET} if it does not allow this
     *     peer, or the codes of {@link #send} and {@link Peer#connect(PeerId, Duration)}
     */
    public Connection connect(PeerId to, Duration timeout) {
        service.requireOpen();
        Connection connection = peer.connect(requireRemote(to), timeout);
        Pending<Connection> ready = service.awaitFlow(to);
        try {
            return ready.await(timeout)
                    .orElseThrow(() -> new PeerException(
                            PeerException.Code.TIMEOUT,
                            to + " did not accept the datagrams of " + service.protocol + " within "
                                    + Timeouts.text(timeout)));
        } catch (PeerException e) {
            // The route stops trying once nobody waits.
            ready.fail(e);
            // Over WebRTC, the reset that follows a rejected protocol can overtake the rejection.
            throw e.code() == PeerException.Code.RESET && lacksSocket(connection, timeout) ? service.noSocketAt(to) : e;
        }
    }

    private boolean lacksSocket(Connection connection, Duration timeout) {
        return connection
                .identified()
                .await(timeout)
                .filter(remote -> !remote.message().protocols().contains(service.streamProtocol))
                .isPresent();
    }

    /** Returns the connection on which datagrams go to a peer now, which tells whether they are relayed, or empty if there is none. */
    public Optional<Connection> connection(PeerId to) {
        return service.connection(to);
    }

    /**
     * Receives only from the peers that a rule accepts. By default, every peer may send.
     *
     * @param rule called on an event loop, for each datagram and whenever a peer uses another connection. It must not block
     */
    public PeerDatagramSocket allow(Predicate<? super PeerId> rule) {
        service.allow(Objects.requireNonNull(rule, "rule"));
        return this;
    }

    /**
     * Sets a listener for each datagram that is dropped because it could not be sent in time or has arrived late. That is a sign of an
     * overloaded or interrupted path.
     *
     * @param listener receives the remote peer's id, on an event loop. It must not block or call this socket
     */
    public PeerDatagramSocket onLate(Consumer<? super PeerId> listener) {
        service.onLate(Objects.requireNonNull(listener, "listener"));
        return this;
    }

    /**
     * Returns the number of datagrams that this socket has dropped, in both directions. The peer's counters {@code host.datagram-dropped-*}
     * have the reasons. As with UDP, datagrams that the network loses are not counted.
     */
    public long dropped() {
        return service.dropped();
    }

    /** Releases the protocol id, and makes blocked calls fail. Datagrams that cannot be sent at once are dropped. */
    @Override
    public void close() {
        service.close();
        registration.close();
    }
}
