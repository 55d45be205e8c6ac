package dev.starling.internal.host.libp2p.resources;

import dev.starling.peer.protocol.LinkLoop;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells the swarm whether a connection has streams. During a quick series of application streams, the connection counts as needed
 * throughout, because each report would wake the host's event loop. Runs on the connection's event loop unless a method states otherwise.
 */
public final class UsageReporter {
    /** The longest interval between the streams of a series. */
    private static final long SERIES_NS = 20_000_000L;

    /** @param needed whether a stream is in use that is not expendable */
    public record Usage(int streams, boolean needed) {
        static final Usage IDLE = new Usage(0, false);
    }

    private final LinkLoop loop;
    private final Runnable changed;
    private final AtomicBoolean pending = new AtomicBoolean();
    private volatile Usage reported = Usage.IDLE;
    private volatile boolean servedApplication;
    private Usage actual = Usage.IDLE;
    private long lastStreamNs = Long.MIN_VALUE / 2;
    private boolean inSeries;

    /** @param changed asks the swarm to {@link #take} the usage */
    public UsageReporter(LinkLoop loop, Runnable changed) {
        this.loop = loop;
        this.changed = changed;
    }

    /** Called for a new application stream, after the {@link #update} that counts it. */
    public void onApplicationStream() {
        servedApplication = true;
        long nowNs = loop.nowNs();
        boolean begins = !inSeries && nowNs - lastStreamNs < SERIES_NS;
        lastStreamNs = nowNs;
        if (begins) {
            checkSeries();
        }
    }

    private void checkSeries() {
        inSeries = loop.nowNs() - lastStreamNs < SERIES_NS;
        if (inSeries) {
            loop.timer(this::checkSeries).at(lastStreamNs + SERIES_NS);
        } else {
            update(actual, /* always= */ false);
        }
    }

    /** @param always whether to report even a change that leaves the connection as idle and as needed as before */
    public void update(Usage usage, boolean always) {
        actual = usage;
        if (inSeries) {
            return;
        }
        Usage before = reported;
        reported = usage;
        boolean matters =
                always || (before.streams() > 0) != (usage.streams() > 0) || before.needed() != usage.needed();
        if (matters && pending.compareAndSet(false, true)) {
            changed.run();
        }
    }

    /** Returns whether the connection has ever carried an application's stream. May be called from any thread. */
    public boolean hasServedApplication() {
        return servedApplication;
    }

    /** Returns the usage, and allows another report. May be called from any thread. */
    public Usage take() {
        pending.set(false);
        return reported;
    }
}
