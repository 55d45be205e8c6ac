package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.flow.StreamUsage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * All sessions of one caller with one UDP service. Events and usage show them as one connection, because a DNS client has a new session
 * for each query. This class is thread-safe.
 */
final class UdpConnection implements Supplier<StreamUsage> {
    /** The interval between the reports of a problem that each datagram causes again. */
    private static final long REPORT_INTERVAL_NS = 10_000_000_000L;

    final PeerId peer;

    private final TunnelStreams.Key key;
    private final TunnelContext context;
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicLong nextReportNs = new AtomicLong(Long.MIN_VALUE);
    private final AtomicBoolean ended = new AtomicBoolean();

    UdpConnection(TunnelStreams.Key key, TunnelContext context) {
        this.key = key;
        this.context = context;
        peer = key.peer();
    }

    void open() {
        context.streams().add(key, this);
        context.events().accept(new TunnelEvent(TunnelEvent.Kind.OPENED, key.name(), peer, ""));
    }

    void countSent(int bytes) {
        sentBytes.addAndGet(bytes);
    }

    void countReceived(int bytes) {
        receivedBytes.addAndGet(bytes);
    }

    /** Reports a problem after which the connection continues, unless one has just been reported. */
    void report(String problem, long nowNs) {
        long dueNs = nextReportNs.get();
        if (nowNs >= dueNs && nextReportNs.compareAndSet(dueNs, nowNs + REPORT_INTERVAL_NS)) {
            context.events().accept(new TunnelEvent(TunnelEvent.Kind.FAILED, key.name(), peer, problem));
        }
    }

    /** @param failure the reason, or an empty string if the connection was idle or its tunnel was closed */
    void close(String failure) {
        if (ended.compareAndSet(false, true)) {
            TunnelEvent.Kind kind = failure.isEmpty() ? TunnelEvent.Kind.CLOSED : TunnelEvent.Kind.FAILED;
            context.events()
                    .accept(new TunnelEvent(kind, key.name(), peer, failure, sentBytes.get(), receivedBytes.get()));
        }
    }

    @Override
    public StreamUsage get() {
        return new StreamUsage(sentBytes.get(), receivedBytes.get(), ended.get(), null);
    }
}
