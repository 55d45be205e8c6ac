package dev.starling.net.quic;

import dev.starling.core.Env;
import dev.starling.util.Nanos;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Reopens the connection's window when stalled readers have closed it, which a sender that ignores {@link StreamLimits}
 * can cause. quiche does not report that window, so the evidence is a ping without a response while packets arrive. It
 * returns credit only for data that is read or reset. Reading also extends a stream's window once half of that is
 * consumed, so the data moves to the heap in small steps. Confined to the connection's event loop.
 */
final class StalledReaders {
    private static final long PROBE_NS = 500 * Nanos.MS;
    private static final long STEP_NS = 25 * Nanos.MS;
    private static final int STEP_BYTES = 128 << 10;
    /** The limit on the data beyond the streams' windows, in connection windows. The heap's budget applies too. */
    private static final long EXCESS_WINDOWS_MAX = 3;

    private final QuicLink link;
    private final Collection<QuicStream> streams;
    private long deadlineNs = Env.NEVER;
    /** The interval of probes. It is short after the window was closed, because the sender may close it again. */
    private long probeNs = PROBE_NS;

    private long packetsBeforeProbe;
    private boolean probing;

    StalledReaders(QuicLink link, Collection<QuicStream> streams) {
        this.link = link;
        this.streams = streams;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    void watch(QuicStream stream, long nowNs) {
        if (deadlineNs == Env.NEVER && stream.excessBytes() > 0) {
            deadlineNs = nowNs + PROBE_NS;
        }
    }

    void tick(long nowNs) {
        if (nowNs < deadlineNs) {
            return;
        }
        QuicConnectionPathStats path = link.path().stats();
        List<QuicStream> stalled =
                streams.stream().filter(one -> one.excessBytes() > 0).toList();
        if (path == null || stalled.isEmpty()) {
            deadlineNs = Env.NEVER;
            return;
        }
        probeNs = Math.min(PROBE_NS, 2 * probeNs);
        deadlineNs = nowNs + probeNs + 3 * path.rtt();
        if (!probing) {
            packetsBeforeProbe = path.recv();
            probing = link.probe(() -> probing = false);
        } else if (path.recv() > packetsBeforeProbe && returnCredit(stalled)) {
            probeNs = STEP_NS;
            deadlineNs = nowNs + STEP_NS + 2 * path.rtt();
        }
    }

    /** Returns whether it could. At the limit, a stream is reset only if another one may be waiting for data. */
    private boolean returnCredit(List<QuicStream> stalled) {
        if (stalled.stream().mapToLong(QuicStream::excessBytes).sum()
                < EXCESS_WINDOWS_MAX * link.options().connectionBytes()) {
            stalled.forEach(one -> one.read(STEP_BYTES));
            return true;
        }
        if (streams.stream().anyMatch(one -> one.excessBytes() == 0 && !one.in.hasEnded())) {
            link.countStalledStream();
            Collections.max(stalled, Comparator.comparingInt(QuicStream::excessBytes))
                    .fail(0);
            return true;
        }
        return false;
    }
}
