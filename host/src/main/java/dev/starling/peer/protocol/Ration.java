package dev.starling.peer.protocol;

import dev.starling.core.Env;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.RelayLimit;
import dev.starling.peer.link.LinkLoop;
import dev.starling.relay.CircuitLimit;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a relay grants one {@link StreamLink}, and what has been used of it. Bytes of both directions are counted together: the
 * specification and go-libp2p grant each its own, the relays of rust-libp2p and js-libp2p add them up. From any thread, except where it
 * says otherwise.
 */
public final class Ration implements RelayLimit {
    private static final long SECOND = 1_000_000_000L;
    private static final long SECOND_MS = 1000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    /** A limit beyond it is as good as none, and would overflow. */
    private static final long SECONDS_MAX = Integer.MAX_VALUE;
    /** What is written last has to get there, and so has the end of its stream. */
    private static final long LAST_NS = 2 * SECOND;

    private static final long LAST_BYTES = 2048;
    /** The heads of yamux and of a record of Noise or TLS, for each write and for each record of a long one. */
    private static final int HEAD_BYTES = 40;

    private static final int RECORD_BYTES = 16_000;

    private final LinkLoop loop;
    private final long beganNs;
    private final Pending<String> nearlyReached;
    private final LinkLoop.Timer warning;
    private volatile CircuitLimit limit = CircuitLimit.NONE;
    private long carried;
    /** Taken from applications, and not yet on the link. */
    private long promised;

    /** Without a limit so far; time counts from now, which is before the relay begins to count. On the loop. */
    public Ration(LinkLoop loop, Pending<String> nearlyReached) {
        this.loop = loop;
        this.nearlyReached = nearlyReached;
        beganNs = loop.nowNs();
        warning = loop.timer(this::warn);
    }

    /** The relay has said what it grants. On the loop. */
    public void grant(CircuitLimit granted) {
        CircuitLimit sane = new CircuitLimit(seconds(granted.seconds()), granted.bytes());
        if (!sane.equals(limit)) {
            limit = sane;
            warning.at(sane.seconds() == 0 ? Env.NEVER : beganNs + sane.seconds() * SECOND / 4 * 3);
        }
    }

    /** The relay of js-libp2p writes milliseconds there, 120,000 by default. Whole thousands from a minute's on are taken for that. */
    private static long seconds(long told) {
        return Math.min(told >= MINUTE_MS && told % SECOND_MS == 0 ? told / SECOND_MS : told, SECONDS_MAX);
    }

    /** Whether there is a limit at all. */
    public boolean isLimited() {
        return limit.limited();
    }

    /** So many bytes have come over the link. */
    void came(int bytes) {
        synchronized (this) {
            carried += bytes;
        }
        look();
    }

    /** So many were given to it. */
    void left(int bytes) {
        synchronized (this) {
            carried += bytes;
            promised = Math.max(0, promised - bytes);
        }
        look();
    }

    /** The link is gone. On the loop. */
    void end() {
        warning.at(Env.NEVER);
        if (isLimited()) {
            nearlyReached.fail(new PeerException(PeerException.Code.CLOSED, "the connection is over"));
        }
    }

    /**
     * An application wants to write so much.
     *
     * @throws PeerException with {@code LIMITED} where it would not arrive
     */
    public void take(int bytes) {
        if (bytes == 0 || !isLimited()) {
            return;
        }
        long cost = bytes + HEAD_BYTES * (1L + bytes / RECORD_BYTES);
        synchronized (this) {
            boolean late = timeLeft().filter(Duration::isZero).isPresent();
            long room = bytesLeft().orElse(Long.MAX_VALUE);
            if (late || cost > room) {
                throw new PeerException(
                        PeerException.Code.LIMITED,
                        text() + (late ? ", and the time is over" : ", and has room for " + room + " more")
                                + ": none of these "
                                + bytes
                                + " bytes were taken; open another stream when there is a direct connection, or use a relay"
                                + " without limits, such as 'starling seed --relay'");
            }
            promised += cost;
        }
        look();
    }

    private void look() {
        long bytes = limit.bytes();
        if (bytes > 0 && !nearlyReached.isDone() && used() >= bytes - bytes / 4) {
            warn();
        }
    }

    private synchronized long used() {
        return carried + promised;
    }

    private void warn() {
        nearlyReached.complete(text() + ", of which three quarters are used up");
    }

    /** The limit, for people. */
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
        long leftNs = allNs - Math.min(LAST_NS, allNs / 8) - (loop.nowNs() - beganNs);
        return allNs == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(Math.max(0, leftNs)));
    }

    @Override
    public OptionalLong bytesLeft() {
        long all = limit.bytes();
        return all == 0
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, all - Math.min(LAST_BYTES, all / 8) - used()));
    }

    @Override
    public Pending<String> nearlyReached() {
        return nearlyReached;
    }
}
