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

/** A neighbour's stream to us, on which only it writes. Where we do not keep up it is held back, and nobody else. */
final class Hearing implements StreamUse.Result<GossipVersion> {
    private static final long WAITING_BYTES_MAX = 1 << 20;

    /** Who listens; on the home loop but for the first. */
    interface Owner {
        /** On the connection's loop. */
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

    /** On the connection's loop. */
    private @Nullable OpenedStream stream;

    Hearing(HostConnection connection, LinkLoop home, Owner owner) {
        this.connection = connection;
        this.home = home;
        this.owner = owner;
    }

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
        // Until the neighbour can be answered.
        opened.reading(false);
        owner.opened(this);
    }

    /** From any thread. */
    void listen() {
        connection.loop().execute(() -> {
            held = false;
            OpenedStream open = stream;
            if (open != null) {
                open.reading(true);
            }
        });
    }

    /** Another one has taken its place. */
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
