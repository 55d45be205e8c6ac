package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.gossipsub.GossipVersion;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The inbound stream from one neighbour. If this host falls behind, back-pressure applies to that neighbour only. */
final class Hearing implements StreamUse.Result<GossipVersion> {
    private static final long WAITING_BYTES_MAX = 1 << 20;

    /** Receives the stream's events, on the host's event loop except for {@link #opened}. */
    interface Owner {
        /** Called on the connection's event loop. */
        void opened(Hearing hearing);

        void heard(Hearing hearing, Bytes rpc);

        void over(Hearing hearing);
    }

    final HostConnection connection;
    private final LinkLoop home;
    private final Owner owner;
    private final Queue<Bytes> heard = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean awake = new AtomicBoolean();
    private final AtomicLong waiting = new AtomicLong();
    private volatile boolean held = true;

    /** Accessed on the connection's event loop. */
    private @Nullable OpenedStream stream;

    Hearing(HostConnection connection, LinkLoop home, Owner owner) {
        this.connection = connection;
        this.home = home;
        this.owner = owner;
    }

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
        // Suspend reading until the outbound stream to this neighbour is ready.
        opened.reading(false);
        owner.opened(this);
    }

    /** Resumes reading. May be called from any thread. */
    void listen() {
        connection.loop().execute(() -> {
            held = false;
            OpenedStream open = stream;
            if (open != null) {
                open.reading(true);
            }
        });
    }

    /** Resets the stream because a newer one has replaced it. */
    void reset() {
        connection.loop().execute(() -> {
            OpenedStream open = stream;
            if (open != null) {
                open.reset();
            }
        });
    }

    @Override
    public void ready(GossipVersion version) {}

    @Override
    public void received(ByteBuffer data) {
        byte[] rpc = new byte[data.remaining()];
        data.get(rpc);
        heard.add(Bytes.wrap(rpc));
        OpenedStream open = stream;
        if (waiting.addAndGet(rpc.length) > WAITING_BYTES_MAX && open != null) {
            held = true;
            open.reading(false);
        }
        if (awake.compareAndSet(false, true)) {
            home.execute(this::hear);
        }
    }

    private void hear() {
        awake.set(false);
        for (Bytes rpc = heard.poll(); rpc != null; rpc = heard.poll()) {
            waiting.addAndGet(-rpc.length());
            owner.heard(this, rpc);
        }
        if (held) {
            listen();
        }
    }

    @Override
    public void ended(String code, String reason) {
        home.execute(() -> owner.over(this));
    }
}
