package dev.starling.internal.services;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.host.serving.Alarms;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Connection;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.function.BiFunction;

/** A point in time on the clock of a peer's world. Instances are immutable and thread-safe. */
public final class Deadline {
    /** The longest timeout. Longer ones are shortened to it, so that sums of nanoseconds cannot overflow. */
    public static final Duration FOREVER = Duration.ofDays(3650);

    private final LinkLoop loop;
    private final Alarms alarms;
    private final Duration timeout;
    private final long atNs;

    /** Creates the deadline that is {@code timeout} from now. A negative timeout counts as zero. */
    public Deadline(ProtocolHost host, Duration timeout) {
        this.loop = host.eventLoop();
        this.alarms = InternalHost.of(host).alarms();
        this.timeout = timeout.isNegative() ? Duration.ZERO : shorter(timeout, FOREVER);
        this.atNs = loop.nowNs() + this.timeout.toNanos();
    }

    /** Returns the shorter of two durations. */
    public static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    /** Returns the time until the deadline, or zero if it has passed. */
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, atNs - loop.nowNs()));
    }

    /** Returns whether the deadline has passed. */
    public boolean isExpired() {
        return remaining().isZero();
    }

    /**
     * Connects to a peer if necessary and opens a stream. Both steps together end by this deadline.
     *
     * @param opener opens the stream on the connection, within the time that is left
     * @throws PeerException with {@code TIMEOUT}, or with the codes of {@link Peer#open(Multiaddr, String...)}
     */
    @SuppressWarnings("try") // The work only has to be closed.
    public Stream open(Peer peer, Multiaddr address, String protocol, BiFunction<Connection, Duration, Stream> opener) {
        try (InFlight.Work unused = opening(peer, address, protocol)) {
            return opener.apply(connect(peer, address), remainingToOpen(address));
        }
    }

    /** Opens a stream like {@link #open}, and waits one round trip for the remote peer to confirm the protocol. */
    public Stream openConfirmed(Peer peer, Multiaddr address, String protocol) {
        return open(peer, address, protocol, (connection, left) -> openConfirmed(connection, left, protocol));
    }

    /** Makes a drain wait for a request that has no stream yet. Closing the peer aborts it. */
    private static InFlight.Work opening(Peer peer, Multiaddr address, String protocol) {
        return InternalHost.of(ProtocolHost.of(peer))
                .inFlight()
                .begin(new CutOff(protocol, address.peerId(), true), () -> {});
    }

    /** Opens a stream on a connection, and waits for the confirmation of its protocol. */
    public static Stream openConfirmed(Connection connection, Duration timeout, String protocol) {
        try {
            // A connection waits for the answer only if it has more than one proposal.
            return connection.open(timeout, protocol, protocol);
        } catch (PeerException e) {
            throw e.code() == PeerException.Code.PROTOCOL
                    ? new PeerException(e.code(), connection.remote() + " does not support " + protocol, e)
                    : e;
        }
    }

    private Connection connect(Peer peer, Multiaddr address) {
        try {
            return peer.connect(address, remainingToOpen(address));
        } catch (PeerException e) {
            throw e.code() == PeerException.Code.UNREACHABLE && isExpired()
                    ? new PeerException(PeerException.Code.TIMEOUT, String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    private Duration remainingToOpen(Multiaddr address) {
        Duration remaining = remaining();
        if (remaining.isZero()) {
            throw new PeerException(
                    PeerException.Code.TIMEOUT, "no stream to " + address + " was opened within " + this);
        }
        return remaining;
    }

    /**
     * Resets the stream at this deadline, which wakes its blocked calls. {@link Stream#timeout} cannot do this, because
     * it starts again with every byte.
     *
     * @return an action that cancels the reset
     */
    public Runnable resetOnExpiry(Stream stream) {
        return alarms.set(atNs, stream::reset);
    }

    /**
     * Returns a {@code TIMEOUT} in place of a failure that {@link #resetOnExpiry} may have caused, and any other
     * failure unchanged.
     *
     * @param operation the subject of the message, such as "the call of /add/1.0.0"
     */
    public PeerException explain(PeerException failure, String operation) {
        if (failure.code() != PeerException.Code.RESET || !isExpired()) {
            return failure;
        }
        return new PeerException(PeerException.Code.TIMEOUT, operation + " did not complete within " + this, failure);
    }

    /** Returns the timeout from which this deadline was created, such as "2 s". */
    @Override
    public String toString() {
        return Timeouts.text(timeout);
    }
}
