package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.internal.libp2p.gossipsub.PreparedRpc;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The inbound stream from one neighbour. If this host falls behind, back-pressure applies to that neighbour only. */
final class InboundStream implements StreamUse.Result<GossipVersion> {
    private static final long WAITING_BYTES_MAX = 1 << 20;
    /** The charge for an RPC beside its bytes, so that empty ones are limited too. */
    private static final int RPC_BYTES = 32;
    /** This bounds the verifications that other neighbours wait for, and those that a neighbour with invalid signatures causes. */
    private static final int PREPARED_MAX = 128;

    /** Receives the stream's events, on the host's event loop except for {@link #opened}. */
    interface Listener {
        /** Called on the connection's event loop. */
        void opened(InboundStream inbound);

        /** Begins to verify an RPC, which {@link #onRpc} gets later. */
        PreparedRpc prepare(InboundStream inbound, Bytes rpc);

        void onRpc(PreparedRpc rpc);

        /** Requests a call of {@link InboundStream#drain} once further signatures have been verified. */
        void awaitVerification(InboundStream inbound);

        void onFinished(InboundStream inbound);

        void over(InboundStream inbound);
    }

    final HostConnection connection;
    private final LinkLoop home;
    private final Listener listener;
    private final Queue<Bytes> rpcs = new ConcurrentLinkedQueue<>();
    /** The oldest RPCs, whose signatures are being verified. Accessed on the host's event loop. */
    private final Queue<PreparedRpc> prepared = new ArrayDeque<>(0);

    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final AtomicLong waiting = new AtomicLong();
    private volatile boolean suspended = true;
    /** The neighbour's subscriptions while it has no outbound stream, and otherwise null. Accessed on the host's event loop. */
    private @Nullable Bytes subscriptions;

    /** Accessed on the connection's event loop. */
    private @Nullable OpenedStream stream;

    InboundStream(HostConnection connection, LinkLoop home, Listener listener) {
        this.connection = connection;
        this.home = home;
        this.listener = listener;
    }

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
        // Suspend reading until the outbound stream to this neighbour is ready.
        opened.reading(false);
        listener.opened(this);
    }

    /** Holds back RPCs until {@link #resume}. A neighbour sends its subscriptions only once on each stream, so they are kept. */
    void hold(Bytes currentSubscriptions) {
        subscriptions = currentSubscriptions;
    }

    /** Continues once the outbound stream is ready. Runs on the host's event loop. */
    void resume() {
        Bytes kept = subscriptions;
        subscriptions = null;
        if (kept != null) {
            listener.onRpc(listener.prepare(this, kept));
            drain();
        }
        resumeReading();
    }

    private void resumeReading() {
        connection.loop().execute(() -> {
            suspended = false;
            OpenedStream open = stream;
            if (open != null) {
                open.reading(true);
            }
        });
    }

    /** Resets the stream because the neighbour has too many. */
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
        rpcs.add(Bytes.wrap(rpc));
        OpenedStream open = stream;
        if (waiting.addAndGet(RPC_BYTES + rpc.length) > WAITING_BYTES_MAX && open != null) {
            suspended = true;
            open.reading(false);
        }
        if (drainScheduled.compareAndSet(false, true)) {
            home.execute(this::drain);
        }
    }

    /** Passes on the RPCs up to the first that another thread verifies. Runs on the host's event loop. */
    void drain() {
        drainScheduled.set(false);
        if (subscriptions != null) {
            return;
        }
        for (PreparedRpc first = prepareMore(); first != null; first = prepareMore()) {
            if (first.isDelegated()) {
                listener.awaitVerification(this);
                break;
            }
            passFirst();
        }
        if (suspended && waiting.get() <= WAITING_BYTES_MAX / 2) {
            resumeReading();
        }
    }

    /** Returns the oldest RPC, if there is one. */
    private @Nullable PreparedRpc prepareMore() {
        while (prepared.size() < PREPARED_MAX && !rpcs.isEmpty()) {
            prepared.add(listener.prepare(this, rpcs.remove()));
        }
        return prepared.peek();
    }

    private void passFirst() {
        PreparedRpc rpc = prepared.remove();
        waiting.addAndGet(-RPC_BYTES - rpc.length());
        listener.onRpc(rpc);
    }

    @Override
    public void finished() {
        home.execute(() -> listener.onFinished(this));
    }

    @Override
    public void ended(String code, String reason) {
        home.execute(() -> {
            // The sender takes a clean end for a confirmation, so the RPCs that were held back must not be dropped.
            subscriptions = null;
            while (prepareMore() != null) {
                passFirst();
            }
            listener.over(this);
        });
    }
}
