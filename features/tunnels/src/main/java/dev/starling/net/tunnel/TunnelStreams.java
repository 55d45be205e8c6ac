package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.flow.StreamUsage;
import dev.starling.internal.host.spi.InternalStream;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.resumable.ResumableStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Watches the streams of all tunnels of one peer: it adds up their traffic, and reports when they wait and resume. Thread-safe. */
final class TunnelStreams {
    /** A public service can have any number of callers, so only the totals of the most recent ones are retained. */
    private static final int TOTALS_MAX = 1024;

    private static final int SWEEP_MIN = 16;

    record Key(String name, PeerId peer, boolean exposed) {}

    private record Entry(Key key, Supplier<StreamUsage> source) {}

    private final ProtocolHost host;
    private final Consumer<TunnelEvent> events;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Entry> open = new ArrayList<>();
    private final Map<Key, TunnelUsage> ended = BoundedMap.lru(TOTALS_MAX);
    private int sweepAt = SWEEP_MIN;

    /** The listeners may block, so they do not run on the host's event loop, which owns this field. */
    private @Nullable Inbox<TunnelEvent> delivery;

    TunnelStreams(ProtocolHost host, Consumer<TunnelEvent> events) {
        this.host = host;
        this.events = events;
    }

    /**
     * Watches a stream until it ends.
     *
     * @param onResumed called on the host's event loop each time that the stream stops waiting
     */
    void add(Key key, Stream stream, Runnable onResumed) {
        if (stream instanceof ResumableStream resumable) {
            resumable.onStateChange(state -> onStateChange(key, resumable, state, onResumed));
        }
        add(key, InternalStream.of(stream)::usage);
    }

    /** Counts a connection and its traffic until it ends. */
    void add(Key key, Supplier<StreamUsage> source) {
        lock.lock();
        try {
            open.add(new Entry(key, source));
            if (open.size() >= sweepAt) {
                sweep();
            }
        } finally {
            lock.unlock();
        }
    }

    private void onStateChange(Key key, ResumableStream stream, ResumableStream.State state, Runnable onResumed) {
        switch (state) {
            case WAITING ->
                report(
                        key,
                        TunnelEvent.Kind.WAITING,
                        "the network path has failed; waiting up to " + Timeouts.text(stream.resumeTimeout())
                                + " to resume");
            case CONNECTED -> {
                report(key, TunnelEvent.Kind.RESUMED, "");
                onResumed.run();
            }
            case ENDED -> {}
        }
    }

    private void report(Key key, TunnelEvent.Kind kind, String reason) {
        Inbox<TunnelEvent> inbox = delivery;
        if (inbox == null) {
            inbox = host.inbox("tunnel events", events, event -> 0, closed -> {});
            delivery = inbox;
        }
        TunnelEvent event = new TunnelEvent(kind, key.name(), key.peer(), reason);
        inbox.put(key.exposed() ? event.asExposed() : event);
    }

    /** Stops the thread that delivers events. Runs on the host's event loop. */
    void close() {
        if (delivery != null) {
            delivery.close();
        }
    }

    private void sweep() {
        open.removeIf(entry -> {
            StreamUsage usage = entry.source().get();
            if (usage.ended()) {
                ended.merge(
                        entry.key(),
                        new TunnelUsage(entry.key(), 0, 0, usage.writtenBytes(), usage.readBytes()),
                        TunnelStreams::sum);
            }
            return usage.ended();
        });
        sweepAt = Math.max(SWEEP_MIN, 2 * open.size());
    }

    List<TunnelUsage> usage() {
        lock.lock();
        try {
            sweep();
            Map<Key, TunnelUsage> all = new LinkedHashMap<>(ended);
            for (Entry entry : open) {
                StreamUsage usage = entry.source().get();
                boolean waiting = entry.source() instanceof ResumableStream resumable
                        && resumable.state() == ResumableStream.State.WAITING;
                all.merge(
                        entry.key(),
                        new TunnelUsage(entry.key(), 1, waiting ? 1 : 0, usage.writtenBytes(), usage.readBytes()),
                        TunnelStreams::sum);
            }
            return List.copyOf(all.values());
        } finally {
            lock.unlock();
        }
    }

    private static TunnelUsage sum(TunnelUsage one, TunnelUsage other) {
        return new TunnelUsage(
                new Key(one.name(), one.peer(), one.exposed()),
                one.connections() + other.connections(),
                one.waitingConnections() + other.waitingConnections(),
                one.sentBytes() + other.sentBytes(),
                one.receivedBytes() + other.receivedBytes());
    }
}
