package dev.starling.internal.host.transport;

import static dev.starling.internal.core.util.Millis.MINUTE_MS;
import static dev.starling.internal.core.util.Millis.SECOND_MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.CircuitLimit;
import dev.starling.core.Env;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.RelayLimit;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.StreamLink;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The circuit quota of one relayed {@link StreamLink}: the limits that the relay has granted and the amount used. It
 * counts the bytes of both directions together. The specification and go-libp2p limit each direction separately, but
 * the relays of rust-libp2p and js-libp2p add them up. Methods may be called from any thread unless they state
 * otherwise.
 */
public final class CircuitQuota implements RelayLimit {
    /** A longer limit is effectively unlimited, and would overflow. */
    private static final long SECONDS_MAX = Integer.MAX_VALUE;
    /** A reserve that lets the last write and the end of its stream arrive before the limit. */
    private static final long RESERVE_NS = 2 * SECOND;

    private static final long RESERVE_BYTES = 2048;
    /** The overhead of the yamux header and the Noise or TLS record, for each write and each further record. */
    private static final int OVERHEAD_BYTES = 40;

    private static final int RECORD_BYTES = 16_000;

    private final LinkLoop loop;
    private final long beganNs;
    private final Pending<String> nearlyReached;
    private final LinkLoop.Timer warning;
    private volatile CircuitLimit limit = CircuitLimit.NONE;
    private long carried;
    /** The bytes accepted from applications that have not yet been written to the link. */
    private long reserved;

    /**
     * Creates a quota without limits. Its time starts now, which is before the relay starts counting. Call this on
     * {@code loop}.
     */
    @SuppressWarnings("this-escape") // The timer is not set before grant.
    public CircuitQuota(LinkLoop loop, Pending<String> nearlyReached) {
        this.loop = loop;
        this.nearlyReached = nearlyReached;
        beganNs = loop.nowNs();
        warning = loop.timer(this::warn);
    }

    /** Sets the limits that the relay has announced. Call this on the link's event loop. */
    public void grant(CircuitLimit granted) {
        CircuitLimit sane = new CircuitLimit(seconds(granted.seconds()), granted.bytes());
        if (!sane.equals(limit)) {
            limit = sane;
            warning.at(sane.seconds() == 0 ? Env.NEVER : beganNs + sane.seconds() * SECOND / 4 * 3);
        }
    }

    /**
     * Corrects the duration of js-libp2p's relay, which sends milliseconds (120,000 by default). Multiples of 1,000
     * from 60,000 upwards are read as milliseconds.
     */
    private static long seconds(long announced) {
        return Math.min(
                announced >= MINUTE_MS && announced % SECOND_MS == 0 ? announced / SECOND_MS : announced, SECONDS_MAX);
    }

    /** Returns whether the relay has set a limit. */
    public boolean isLimited() {
        return limit.limited();
    }

    /** Counts bytes received on the link. */
    public void countReceived(int bytes) {
        synchronized (this) {
            carried += bytes;
        }
        checkThreshold();
    }

    /** Counts bytes written to the link. */
    public void countSent(int bytes) {
        synchronized (this) {
            carried += bytes;
            reserved = Math.max(0, reserved - bytes);
        }
        checkThreshold();
    }

    /** Called on the link's event loop when the link has closed. */
    public void end() {
        warning.at(Env.NEVER);
        if (isLimited()) {
            nearlyReached.fail(new PeerException(PeerException.Code.CLOSED, "the connection is closed"));
        }
    }

    /**
     * Reserves quota for an application's write of this many bytes.
     *
     * @throws PeerException with {@code LIMITED} if the write would exceed the quota
     */
    public void take(int bytes) {
        if (bytes == 0 || !isLimited()) {
            return;
        }
        long cost = bytes + OVERHEAD_BYTES * (1L + bytes / RECORD_BYTES);
        synchronized (this) {
            boolean late = timeLeft().filter(Duration::isZero).isPresent();
            long room = bytesLeft().orElse(Long.MAX_VALUE);
            if (late || cost > room) {
                throw new PeerException(
                        PeerException.Code.LIMITED,
                        text() + (late ? ", and that time has expired" : ", and has room for " + room + " more")
                                + ": none of these "
                                + bytes
                                + " bytes were written; open another stream when there is a direct connection,"
                                + " or use a relay"
                                + " without limits, such as 'starling seed --relay'");
            }
            reserved += cost;
        }
        checkThreshold();
    }

    private void checkThreshold() {
        long bytes = limit.bytes();
        if (bytes > 0 && !nearlyReached.isDone() && used() >= bytes - bytes / 4) {
            warn();
        }
    }

    private synchronized long used() {
        return carried + reserved;
    }

    private void warn() {
        nearlyReached.complete(text() + ", of which three quarters are used up");
    }

    /** Returns a human-readable description of the limits. */
    public String text() {
        CircuitLimit now = limit;
        String time = now.seconds() == 0 ? "" : now.seconds() + " s";
        String bytes = now.bytes() == 0 ? "" : now.bytes() + " bytes";
        return "the relay carries this connection for " + time + (time.isEmpty() || bytes.isEmpty() ? "" : " and ")
                + bytes;
    }

    @Override
    public Optional<Duration> timeLeft() {
        long allNs = limit.seconds() * SECOND;
        long leftNs = allNs - Math.min(RESERVE_NS, allNs / 8) - (loop.nowNs() - beganNs);
        return allNs == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(Math.max(0, leftNs)));
    }

    @Override
    public OptionalLong bytesLeft() {
        long all = limit.bytes();
        return all == 0
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, all - Math.min(RESERVE_BYTES, all / 8) - used()));
    }

    @Override
    public Pending<String> nearlyReached() {
        return nearlyReached;
    }
}
