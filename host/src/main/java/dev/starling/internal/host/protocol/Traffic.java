package dev.starling.internal.host.protocol;

import dev.starling.core.Env;
import dev.starling.internal.nat.behavior.Lull;
import dev.starling.peer.protocol.LinkLoop;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The activity monitor of one connection, used to detect a failed network path. Its methods must be called on the
 * connection's event loop unless they state otherwise, and its callbacks run there.
 */
public final class Traffic {
    private static final long SILENCE_NS = 1_000_000_000L;

    private static final long PROBE_TIMEOUT_MIN_NS = 250_000_000L;
    /**
     * The timeout for the first probe of an unused connection. A new connection is alive, so that probe only measures
     * the round-trip time.
     */
    private static final long FIRST_PROBE_TIMEOUT_NS = 10_000_000_000L;

    private static final int RTT_FACTOR = 3;

    /** The time for one byte on a slow uplink of 128 kbit/s. */
    private static final long SLOW_BYTE_NS = 1_000_000_000L / 16_000;

    /** About the time for one flow-control window on such a link. */
    private static final long BACKLOG_NS_MAX = 20_000_000_000L;

    private final LinkLoop loop;
    private final Lull silenceDetector = new Lull(SILENCE_NS, SILENCE_NS);
    private LinkLoop.@Nullable Timer timer;
    private @Nullable Runnable onSilence;
    private LinkLoop.@Nullable Timer idleTimer;
    private volatile long receiveCount;
    private long unansweredBytes;
    private volatile long mutedUntilNs = Long.MIN_VALUE;
    private long backlogEndNs = Long.MIN_VALUE;
    private volatile boolean silent;
    private volatile boolean used;
    private volatile long rttNs;

    /** Creates a monitor without a watcher. */
    public Traffic(LinkLoop loop) {
        this.loop = loop;
    }

    /**
     * Sets a callback for suspicious silence: heavy inbound traffic has stopped, or a write was followed by no inbound
     * data. It runs on the connection's event loop at most once per second. Silence alone does not prove a failure,
     * because the remote peer may be busy or idle.
     */
    public void onSilence(Runnable quiet) {
        onSilence = quiet;
        timer = loop.timer(this::onTimer);
    }

    /**
     * Sets a callback that runs on the connection's event loop whenever nothing has been received for {@code idleNs}
     * nanoseconds. It replaces any earlier callback, and requires an earlier call of {@link #onSilence}.
     */
    public void whenIdle(long idleNs, Runnable idle) {
        removeIdleCallback();
        if (onSilence == null) {
            return;
        }
        idleTimer = loop.timer(() -> {
            long nowNs = loop.nowNs();
            long dueNs = silenceDetector.heardNs() + idleNs;
            Objects.requireNonNull(idleTimer).at(dueNs > nowNs ? dueNs : nowNs + idleNs);
            if (dueNs <= nowNs) {
                idle.run();
            }
        });
        idleTimer.at(loop.nowNs() + idleNs);
    }

    /** Removes the callback of {@link #whenIdle}. */
    public void removeIdleCallback() {
        if (idleTimer != null) {
            idleTimer.at(Env.NEVER);
        }
    }

    /** Records that data was received. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the connection's event loop writes the count.
    public void recordReceive() {
        receiveCount++;
        if (silent) {
            silent = false;
        }
        unansweredBytes = 0;
        if (onSilence != null) {
            silenceDetector.heard(loop.nowNs());
            arm();
        }
    }

    /** Records that data was written. */
    public void recordWrite(int bytes) {
        unansweredBytes += bytes;
        long nowNs = loop.nowNs();
        backlogEndNs = Math.min(Math.max(backlogEndNs, nowNs) + SLOW_BYTE_NS * bytes, nowNs + BACKLOG_NS_MAX);
        if (onSilence != null) {
            silenceDetector.asked(nowNs);
            arm();
        }
    }

    private long armedNs = Env.NEVER;

    private void arm() {
        LinkLoop.Timer present = timer;
        if (present != null && silenceDetector.deadlineNs() != armedNs) {
            armedNs = silenceDetector.deadlineNs();
            present.at(armedNs);
        }
    }

    private void onTimer() {
        armedNs = Env.NEVER;
        Runnable callback = onSilence;
        if (callback != null && silenceDetector.begins(loop.nowNs()) && loop.nowNs() >= mutedUntilNs) {
            callback.run();
        }
        arm();
    }

    /**
     * Suppresses the callback of {@link #onSilence} until this time, because a protocol with heartbeats is watching the path. May be
     * called from any thread.
     */
    public void muteUntil(long deadlineNs) {
        mutedUntilNs = deadlineNs;
    }

    /** Stops monitoring because the connection has closed. */
    public void end() {
        LinkLoop.Timer present = timer;
        removeIdleCallback();
        onSilence = null;
        timer = null;
        if (present != null) {
            present.at(Env.NEVER);
        }
    }

    /** Records the round-trip time of a probe, in nanoseconds. May be called from any thread. */
    public void recordRoundTrip(long ns) {
        rttNs = Math.max(1, ns);
    }

    /** Returns whether a round-trip time has been recorded. May be called from any thread. */
    public boolean hasRoundTripTime() {
        return rttNs > 0;
    }

    /**
     * Returns the probe timeout in nanoseconds. May be called from any thread.
     *
     * @param usualNs the current typical round-trip time of other connections
     */
    public long probeTimeoutNs(long usualNs) {
        long leastNs = hasRoundTripTime() ? PROBE_TIMEOUT_MIN_NS : used ? SILENCE_NS : FIRST_PROBE_TIMEOUT_NS;
        return Math.max(leastNs, RTT_FACTOR * Math.max(rttNs, usualNs));
    }

    /** Records that an application has written to the connection. May be called from any thread. */
    public void recordApplicationWrite() {
        if (!used) {
            used = true;
        }
    }

    /** Returns the number of times that data was received. May be called from any thread. */
    public long receiveCount() {
        return receiveCount;
    }

    /**
     * Returns the number of bytes written since data was last received. On a slow path, they may still be in flight.
     */
    public long unansweredBytes() {
        return unansweredBytes;
    }

    /**
     * Returns whether a probe is overdue, so that another connection should be preferred. May be called from any
     * thread.
     */
    public boolean isSilent() {
        return silent;
    }

    /** Sets the value of {@link #isSilent}, until data arrives. May be called from any thread. */
    public void silent(boolean value) {
        silent = value;
    }
}
