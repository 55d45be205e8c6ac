package dev.starling.resumable;

import dev.starling.internal.host.libp2p.StreamExceptions;
import dev.starling.internal.host.serving.DrainableHandler;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.libp2p.resume.ResumeCodec;
import dev.starling.internal.libp2p.resume.ResumeMachine;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Opens and serves {@link ResumableStream}s. Resumption is negotiated: if the other side does not support it, both methods fall back to
 * an ordinary {@link Stream}. The side that opened a stream reconnects, so the other side must remain reachable, for example through a
 * relay. This class is thread-safe.
 */
public final class ResumableStreams {
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);
    private static final ReentrantLock REGISTRATION = new ReentrantLock();

    private final Peer peer;
    private final ProtocolHost host;
    private final ResumeService service;

    private ResumableStreams(Peer peer, ProtocolHost host, ResumeService service) {
        this.peer = peer;
        this.host = host;
        this.service = service;
    }

    /** Returns the resumable streams of a peer. Call this before the peer connects, so that it learns which relays lead to the others. */
    public static ResumableStreams on(Peer peer) {
        ProtocolHost host = ProtocolHost.of(peer);
        REGISTRATION.lock();
        try {
            return new ResumableStreams(
                    peer, host, host.findProtocol(ResumeService.class).orElseGet(() -> {
                        ResumeService service = new ResumeService(host);
                        host.add(service);
                        return service;
                    }));
        } finally {
            REGISTRATION.unlock();
        }
    }

    /**
     * Registers a handler like {@link Peer#handle}, for both resumable and ordinary streams. Open streams can still resume after the
     * subscription is closed.
     *
     * @param resumeTimeout the time for which a stream waits to resume. The smaller value of the two sides applies, and zero turns
     *     resumption off
     * @throws IllegalArgumentException if the timeout is negative
     * @throws PeerException with the codes of {@link Peer#handle}
     */
    public Subscription handle(String protocol, Duration resumeTimeout, StreamHandler handler) {
        Objects.requireNonNull(handler, "handler");
        long timeoutNs = toNanos(resumeTimeout);
        if (timeoutNs == 0) {
            return peer.handle(protocol, handler);
        }
        DrainableHandler drainable =
                new DrainableHandler(host, InternalHost.of(host).inFlight(), handler);
        // The resumable variant comes first, so that no identify message lists only the ordinary one.
        Subscription resumable = host.add(new HostProtocol() {
            @Override
            public Map<String, StreamService> serves() {
                return Map.of(ResumeCodec.openProtocol(protocol), service.acceptor(protocol, timeoutNs, drainable));
            }
        });
        try {
            Subscription ordinary = InternalPeer.of(peer).handleDrainable(protocol, drainable);
            return drainable.subscription(() -> {
                ordinary.close();
                resumable.close();
            });
        } catch (RuntimeException e) {
            resumable.close();
            throw e;
        }
    }

    /** Opens a stream like {@link #open(Connection, String, Duration, Duration)}, blocking for up to 30 seconds. */
    public Stream open(Connection connection, String protocol, Duration resumeTimeout) {
        return open(connection, protocol, resumeTimeout, OPEN_TIMEOUT);
    }

    /**
     * Opens a stream, which is a {@link ResumableStream} if the remote peer serves the protocol through {@link #handle}. This takes no
     * round trip once that peer has identified itself.
     *
     * @param connection a connection of this peer
     * @param resumeTimeout the time for which the stream waits to resume. The smaller value of the two sides applies, and zero turns
     *     resumption off
     * @param openTimeout the maximum time for which this call blocks
     * @throws IllegalArgumentException if the resume timeout is negative
     * @throws PeerException with the codes of {@link Connection#open(String...)}
     */
    public Stream open(Connection connection, String protocol, Duration resumeTimeout, Duration openTimeout) {
        return open(connection, protocol, toNanos(resumeTimeout), openTimeout, /* first= */ true);
    }

    private Stream open(Connection connection, String protocol, long timeoutNs, Duration openTimeout, boolean first) {
        HostConnection carrying = timeoutNs == 0 ? null : carrying(connection).orElse(null);
        boolean announced = carrying != null && carrying.supportsProtocol(ResumeCodec.openProtocol(protocol));
        if (carrying == null || (!announced && carrying.supportsProtocol(protocol))) {
            return connection.open(openTimeout, protocol);
        }
        long beganNs = host.eventLoop().nowNs();
        Pending<Optional<ResumingStream>> opened = service.open(carrying, protocol, timeoutNs, announced);
        Optional<ResumingStream> stream = await(opened, protocol, openTimeout);
        if (stream.isPresent()) {
            InternalHost.of(host).inFlight().opened(stream.get(), stream.get().outgoing());
            return InternalHost.of(host).inFlight().claim(stream.get());
        }
        Duration left = openTimeout.minusNanos(host.eventLoop().nowNs() - beganNs);
        // A carrier that was lost with its connection, or by a reset, does not show that the remote peer lacks
        // resumption.
        boolean worthRepeating = carrying(connection)
                .filter(next -> next.number() != carrying.number()
                        || (first && (announced || !next.identified().isDone()))
                        || (!announced && next.supportsProtocol(ResumeCodec.openProtocol(protocol))))
                .isPresent();
        return worthRepeating
                ? open(connection, protocol, timeoutNs, left, /* first= */ false)
                : connection.open(left, protocol);
    }

    /**
     * Like an ordinary stream, a resumable one begins on a direct connection if there is one, and otherwise on the given one even if that
     * has been retired.
     */
    private Optional<HostConnection> carrying(Connection given) {
        return host.connections().stream()
                .filter(one -> one.remote().equals(given.remote()))
                .filter(one -> one.number() == given.number() || (given.relayed() && !one.relayed() && one.isOpen()))
                .reduce((older, newer) -> newer.relayed() ? older : newer)
                .map(one -> InternalConnection.of(one).replacement().orElse(one));
    }

    private static Optional<ResumingStream> await(
            Pending<Optional<ResumingStream>> opened, String protocol, Duration timeout) {
        try {
            if (opened.await(timeout).isEmpty()) {
                opened.fail(StreamExceptions.notOpened(List.of(protocol), timeout));
            }
            return opened.await(Duration.ZERO).orElseThrow();
        } catch (PeerException e) {
            // After an interrupt, the stream may have opened at this very moment.
            if (!opened.fail(e)) {
                opened.onValue(stream -> stream.ifPresent(Stream::reset));
            }
            throw e;
        }
    }

    private static long toNanos(Duration resumeTimeout) {
        if (resumeTimeout.isNegative()) {
            throw new IllegalArgumentException("the resume timeout must not be negative, but is " + resumeTimeout);
        }
        return resumeTimeout.compareTo(Duration.ofNanos(ResumeMachine.TIMEOUT_NS_MAX)) > 0
                ? ResumeMachine.TIMEOUT_NS_MAX
                : resumeTimeout.toNanos();
    }
}
