package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.gossipsub.GossipOutput.Weight;
import dev.starling.gossipsub.GossipVersion;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The outbound stream to one neighbour. If the neighbour reads too slowly, frames are dropped before they are written:
 * gossip first, and then messages. Methods may be called from any thread.
 */
final class Speaking implements StreamUse.Result<GossipVersion> {
    private static final long MESSAGES_BYTES_MAX = 4 << 20;
    private static final long GOSSIP_BYTES_MAX = 1 << 20;
    /** The stream is reset if this much data is waiting, including frames that are never dropped. */
    private static final int ALL_BYTES_MAX = 16 << 20;

    /** A neighbour that reads nothing for this long counts as stalled until it has read everything. */
    private static final long STALLED_NS = 2_000_000_000L;

    /** Receives the stream's events. */
    interface Owner {
        void ready(Speaking speaking);

        void over(Speaking speaking);

        void leftOut(Weight weight);
    }

    /** The stream position at which a locally published message ends. */
    private record Mark(long at, Leaving message, boolean leftOut) {}

    private sealed interface Next {
        record Frame(Bytes bytes) implements Next {}

        record Then(Leaving message, boolean leftOut) implements Next {}
    }

    final HostConnection connection;
    final GossipVersion version;
    private final Owner owner;
    private final Queue<Next> next = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean awake = new AtomicBoolean();
    private final AtomicLong waiting = new AtomicLong();
    private volatile boolean lastLeftOut;

    // The following fields are confined to the connection's event loop.
    private final Deque<Mark> marks = new ArrayDeque<>(0);
    private @Nullable OpenedStream stream;
    private long written;
    private long taken;
    private boolean over;
    private boolean stalled;
    private LinkLoop.@Nullable Timer watch;
    private boolean watching;
    private long takenBefore;

    Speaking(HostConnection connection, GossipVersion version, Owner owner) {
        this.connection = connection;
        this.version = version;
        this.owner = owner;
    }

    void send(Bytes frame, Weight weight) {
        long most = switch (weight) {
            case GOSSIP -> GOSSIP_BYTES_MAX;
            case MESSAGE -> MESSAGES_BYTES_MAX;
            case FIRM -> Long.MAX_VALUE;
        };
        boolean full = waiting.get() > most;
        if (weight == Weight.MESSAGE) {
            lastLeftOut = full;
        }
        if (full) {
            owner.leftOut(weight);
            return;
        }
        waiting.addAndGet(frame.length());
        next.add(new Next.Frame(frame));
        wake();
    }

    /** Reports the outcome of the most recently queued message to a tracker. */
    void follow(Leaving message) {
        next.add(new Next.Then(message, lastLeftOut));
        wake();
    }

    private void wake() {
        if (awake.compareAndSet(false, true)) {
            connection.loop().execute(this::write);
        }
    }

    private void write() {
        awake.set(false);
        for (Next one = next.poll(); one != null; one = next.poll()) {
            switch (one) {
                case Next.Frame(Bytes bytes) -> {
                    written += bytes.length();
                    OpenedStream open = stream;
                    if (open != null && !over) {
                        open.write(ByteBuffer.wrap(bytes.shared()));
                    }
                }
                case Next.Then(Leaving message, boolean leftOut) -> mark(message, leftOut);
            }
        }
        lookAtMarks();
    }

    private void mark(Leaving message, boolean leftOut) {
        if (stalled && leftOut) {
            message.ended(connection.remote(), false);
            return;
        }
        marks.add(new Mark(written, message, leftOut));
        if (stalled) {
            message.stalled(connection.remote());
        }
    }

    private void lookAtMarks() {
        for (Mark mark = marks.peek(); mark != null && (over || mark.at <= taken); mark = marks.peek()) {
            marks.remove();
            mark.message.ended(connection.remote(), !mark.leftOut && mark.at <= taken);
        }
        stalled &= taken < written;
        if (!marks.isEmpty() && !stalled && !watching) {
            watch();
        }
    }

    private void watch() {
        LinkLoop.Timer timer = watch;
        if (timer == null) {
            timer = connection.loop().timer(this::watched);
            watch = timer;
        }
        watching = true;
        takenBefore = taken;
        timer.at(connection.loop().nowNs() + STALLED_NS);
    }

    private void watched() {
        watching = false;
        if (taken == takenBefore) {
            stalled = true;
            marks.forEach(mark -> mark.message.stalled(connection.remote()));
        }
        lookAtMarks();
    }

    /** Closes the stream for writing. */
    void finish() {
        connection.loop().execute(() -> {
            OpenedStream open = stream;
            if (open != null && !over) {
                open.finish();
            }
        });
    }

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
    }

    @Override
    public int waitingBytesMax() {
        return ALL_BYTES_MAX;
    }

    @Override
    public void ready(GossipVersion agreed) {
        owner.ready(this);
    }

    @Override
    public void sent(int bytes) {
        taken += bytes;
        waiting.addAndGet(-bytes);
        lookAtMarks();
    }

    @Override
    public void ended(String code, String reason) {
        over = true;
        lookAtMarks();
        owner.over(this);
    }
}
