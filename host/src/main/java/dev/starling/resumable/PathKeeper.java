package dev.starling.resumable;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the {@link PeerPath}s of a host in rounds, while there are streams. Runs on the host's event loop unless a method states otherwise. */
final class PathKeeper {
    static final long ROUND_NS = Timing.RETRANSMISSION_NS;

    final ProtocolHost host;
    final Liveness liveness;
    final BiConsumer<ResumingStream, HostConnection> resume;

    private final Supplier<List<ResumingStream>> streams;
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private final Map<PeerId, PeerPath> paths = new LinkedHashMap<>();
    private LinkLoop.@Nullable Timer timer;
    private boolean stopped;

    /** @param resume opens a new carrier for a stream on a connection */
    PathKeeper(
            ProtocolHost host,
            Supplier<List<ResumingStream>> streams,
            BiConsumer<ResumingStream, HostConnection> resume) {
        this.host = host;
        this.streams = streams;
        this.resume = resume;
        liveness = Liveness.of(host);
    }

    /** Starts the rounds unless they are running. May be called from any thread. */
    void start() {
        if (!running.getAndSet(true)) {
            checkSoon();
        }
    }

    /** Runs a round without waiting for the timer. May be called from any thread. */
    void checkSoon() {
        if (checkScheduled.compareAndSet(false, true)) {
            host.eventLoop().execute(() -> {
                checkScheduled.set(false);
                round();
            });
        }
    }

    void stop() {
        stopped = true;
        if (timer != null) {
            timer.at(Env.NEVER);
        }
    }

    private void round() {
        if (stopped) {
            return;
        }
        long nowNs = host.eventLoop().nowNs();
        // A stream that is added after the following snapshot must find the flag cleared.
        running.set(false);
        Map<PeerId, List<ResumingStream>> byPeer = new LinkedHashMap<>();
        for (ResumingStream stream : streams.get()) {
            byPeer.computeIfAbsent(stream.key.remote(), first -> new ArrayList<>())
                    .add(stream);
        }
        if (!byPeer.isEmpty()) {
            running.set(true);
        }
        liveness.checkClock();
        byPeer.forEach((peer, own) -> paths.computeIfAbsent(peer, first -> new PeerPath(this, peer, nowNs))
                .check(own, nowNs));
        for (PeerId peer : List.copyOf(paths.keySet())) {
            if (!byPeer.containsKey(peer)) {
                Objects.requireNonNull(paths.remove(peer)).close();
            }
        }
        if (timer == null) {
            timer = host.eventLoop().timer(this::round);
        }
        timer.at(byPeer.isEmpty() ? Env.NEVER : nowNs + ROUND_NS);
    }
}
