package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.libp2p.gossipsub.GossipOutput.Weight;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The outbound stream to one neighbour. If the neighbour reads too slowly, frames are dropped before they are written:
 * gossip first, and then messages. Its owner calls it on the host's event loop.
 */
final class OutboundStream implements StreamUse.Result<GossipVersion> {
    static final long MESSAGES_BYTES_MAX = 4 << 20;
    private static final long GOSSIP_BYTES_MAX = 1 << 20;
    /** The stream is reset if this much data is waiting, including frames that are never dropped. */
    private static final int ALL_BYTES_MAX = 16 << 20;

    /** A neighbour that reads nothing for this long counts as stalled until it has read everything. */
    private static final long STALLED_NS = 2_000_000_000L;

    /** Receives the stream's events. */
    interface Listener {
        void ready(OutboundStream outbound);

        void over(OutboundStream outbound);

        void onDropped(Weight weight);
    }

    /** The stream position at which a locally published message ends. */
    private record Mark(long at, PublishTracker message, boolean dropped) {}

    private sealed interface QueueEntry {
        record Frame(Bytes bytes) implements QueueEntry {}

        record Track(PublishTracker message, boolean dropped) implements QueueEntry {}
    }

    final HostConnection connection;
    final GossipVersion version;
    private final Listener listener;
    private final Queue<QueueEntry> next = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean writeScheduled = new AtomicBoolean();
    private final AtomicLong waiting = new AtomicLong();
    private volatile boolean lastDropped;
    private volatile Consumer<Boolean> endListener = clean -> {};
    /** Whether the trackers must fail at the end of this stream, because no other stream will send their messages. */
    private volatile boolean abandoned;
    /** Whether the stream has ended with a reset or with its connection. */
    private volatile boolean cut;
    /** The stream position up to which the connection has taken data. The connection's event loop writes it. */
    private volatile long taken;

    // The following fields are confined to the host's event loop.
    private final UnconfirmedFrames unconfirmed = new UnconfirmedFrames();
    /** The last local message that was queued without being dropped. */
    private Bytes lastPublished = Bytes.EMPTY;

    private long queued;
    private long receiveCount;
    private boolean neighbourFinished;

    // The following fields are confined to the connection's event loop.
    private final Deque<Mark> marks = new ArrayDeque<>(0);
    private @Nullable OpenedStream stream;
    private long written;
    private boolean over;
    private boolean finishing;
    private boolean stalled;
    private LinkLoop.@Nullable Timer watch;
    private boolean watching;
    private long takenBefore;

    OutboundStream(HostConnection connection, GossipVersion version, Listener listener) {
        this.connection = connection;
        this.version = version;
        this.listener = listener;
    }

    void send(Bytes frame, Weight weight) {
        long most = switch (weight) {
            case GOSSIP -> GOSSIP_BYTES_MAX;
            case MESSAGE -> MESSAGES_BYTES_MAX;
            case FIRM -> Long.MAX_VALUE;
        };
        boolean full = waiting.get() > most;
        if (weight == Weight.MESSAGE) {
            lastDropped = full;
        }
        if (full) {
            listener.onDropped(weight);
            return;
        }
        enqueue(frame);
        if (weight == Weight.MESSAGE) {
            retain(frame, null, connection.loop().nowNs());
        }
    }

    private void enqueue(Bytes frame) {
        queued += frame.length();
        waiting.addAndGet(frame.length());
        next.add(new QueueEntry.Frame(frame));
        wake();
    }

    private void retain(Bytes frame, @Nullable PublishTracker tracker, long queuedNs) {
        unconfirmed.add(
                new UnconfirmedFrames.Entry(
                        frame, tracker, queued, queuedNs, connection.loop().nowNs()),
                taken);
    }

    /** Reports the outcome of the most recently queued message to a tracker. */
    void track(PublishTracker message) {
        if (!lastDropped) {
            lastPublished = message.id();
            retain(Bytes.EMPTY, message, connection.loop().nowNs());
        }
        next.add(new QueueEntry.Track(message, lastDropped));
        wake();
    }

    /** Records whether the neighbour has finished its latest stream. */
    void neighbourFinished(boolean finished) {
        neighbourFinished = finished;
    }

    /** Returns whether the stream has failed although its neighbour has not left. QUIC gives an abort and a close the same code. */
    boolean wasCut() {
        return cut && !neighbourFinished;
    }

    boolean hasUnconfirmed() {
        return !unconfirmed.isEmpty();
    }

    /** Forgets the messages that a replacing stream would not have to send again. */
    void expireUnconfirmed(long ageMaxNs, long nowNs) {
        long before = receiveCount;
        receiveCount = InternalConnection.of(connection).activityMonitor().receiveCount();
        unconfirmed.expire(taken, receiveCount != before, ageMaxNs, nowNs);
    }

    /** Queues the messages that may not have arrived, and their trackers, on the stream that replaces this one. */
    void moveTo(OutboundStream successor) {
        successor.lastPublished = lastPublished;
        for (UnconfirmedFrames.Entry entry : unconfirmed.takeAll()) {
            if (entry.tracker == null) {
                successor.enqueue(entry.frame);
            } else {
                successor.next.add(new QueueEntry.Track(entry.tracker, false));
                successor.wake();
            }
            successor.retain(entry.frame, entry.tracker, entry.queuedNs);
        }
    }

    /**
     * Queues the latest messages on a later stream if this one was cut. Its neighbour may have restarted since, so they
     * must be no older than those that gossip would offer.
     */
    void repeatOn(OutboundStream later, long sinceNs) {
        for (UnconfirmedFrames.Entry entry : unconfirmed.takeAll()) {
            if (wasCut() && entry.tracker == null && entry.queuedNs >= sinceNs) {
                later.enqueue(entry.frame);
                later.retain(entry.frame, null, entry.queuedNs);
            }
        }
    }

    /** States that no other stream will send this one's messages. */
    void abandon() {
        abandoned = true;
        wake();
    }

    private void wake() {
        if (writeScheduled.compareAndSet(false, true)) {
            connection.loop().execute(this::write);
        }
    }

    private void write() {
        writeScheduled.set(false);
        if (stream == null && !over) {
            return;
        }
        for (QueueEntry one = next.poll(); one != null; one = next.poll()) {
            switch (one) {
                case QueueEntry.Frame(Bytes bytes) -> {
                    written += bytes.length();
                    OpenedStream open = stream;
                    if (open != null && !over) {
                        open.write(ByteBuffer.wrap(bytes.backingArray()));
                    }
                }
                case QueueEntry.Track(PublishTracker message, boolean dropped) -> mark(message, dropped);
            }
        }
        OpenedStream open = stream;
        if (finishing && open != null && !over) {
            open.finish();
        }
        checkMarks();
    }

    private void mark(PublishTracker message, boolean dropped) {
        if (stalled && dropped) {
            message.ended(connection.remote(), false);
            return;
        }
        marks.add(new Mark(written, message, dropped));
        if (stalled) {
            message.stalled(connection.remote());
        }
    }

    private void checkMarks() {
        for (Mark mark = marks.peek(); mark != null && mark.at <= taken; mark = marks.peek()) {
            marks.remove();
            mark.message.ended(connection.remote(), !mark.dropped);
        }
        if (over) {
            boolean all = abandoned;
            List<Mark> failed =
                    marks.stream().filter(mark -> all || mark.dropped).toList();
            marks.removeIf(mark -> all || mark.dropped);
            failed.forEach(mark -> mark.message.ended(connection.remote(), false));
            return;
        }
        stalled &= taken < written;
        if (!marks.isEmpty() && !stalled && !watching) {
            startStallTimer();
        }
    }

    private void startStallTimer() {
        LinkLoop.Timer timer = watch;
        if (timer == null) {
            timer = connection.loop().timer(this::onStallTimer);
            watch = timer;
        }
        watching = true;
        takenBefore = taken;
        timer.at(connection.loop().nowNs() + STALLED_NS);
    }

    private void onStallTimer() {
        watching = false;
        if (taken == takenBefore && !over) {
            stalled = true;
            marks.forEach(mark -> mark.message.stalled(connection.remote()));
        }
        checkMarks();
    }

    boolean lastPublished(Bytes id) {
        return lastPublished.equals(id);
    }

    /** Reports whether the stream ends with both FINs. */
    void onEnd(Consumer<Boolean> clean) {
        connection.loop().execute(() -> {
            endListener = clean;
            if (over) {
                clean.accept(false);
            }
        });
    }

    /** Closes the stream for writing. */
    void finish() {
        connection.loop().execute(() -> {
            finishing = true;
            write();
        });
    }

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
        wake();
    }

    @Override
    public int waitingBytesMax() {
        return ALL_BYTES_MAX;
    }

    @Override
    public void ready(GossipVersion agreed) {
        listener.ready(this);
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only this event loop writes the position.
    public void sent(int bytes) {
        taken += bytes;
        waiting.addAndGet(-bytes);
        checkMarks();
    }

    @Override
    public void ended(String code, String reason) {
        over = true;
        cut = CloseCode.RESET.isAtAnyLayer(code) || (!connection.isOpen() && !code.equals(StreamUse.DONE));
        write();
        endListener.accept(code.equals(StreamUse.DONE));
        listener.over(this);
    }
}
