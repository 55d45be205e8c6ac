package dev.starling.transfer;

import dev.starling.core.Env;
import dev.starling.internal.host.MessageQueue;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.DetachedLink;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A blocking pipe over a link on an event loop. */
final class LinkPipe implements SocketPipe, LinkHandler {
    /** The size of the reusable buffers. One holds the record of a slice. */
    private static final int BLOCK_BYTES = 257 << 10;

    private static final int WAITING_BYTES_MAX = 2 << 20;

    /**
     * A partial record does not wake the reader, so it checks this many times per timeout whether data is still
     * arriving.
     */
    private static final int TIMEOUT_STEPS = 6;

    /** A half-closed link sends no keep-alives, so it would wait forever for the FIN of a machine that has crashed. Progress restarts this time. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(2);

    private final ProtocolHost host;
    private final Link link;
    private final String path;
    private final boolean relayed;

    // These two fields are confined to the link's event loop.
    private LinkLoop.@Nullable Timer closeTimer;
    private boolean linkClosed;

    /** Guards the following fields. */
    private final Object lock = new Object();

    /** The received buffers, each unread from its position to its limit. New data is appended to the last one. */
    private final Deque<ByteBuffer> unread = new ArrayDeque<>();

    private final Deque<byte[]> spare = new ArrayDeque<>();
    private long unreadBytes;
    private boolean readingPaused;
    private long unsentBytes;
    private boolean ended;
    private boolean finished;
    private String closeReason = "";
    private @Nullable Pending<Boolean> reader;
    /** The number of bytes that the reader waits for. */
    private int wantedBytes;

    private @Nullable Pending<Boolean> writer;
    private Duration timeout = MessageQueue.FOREVER;

    /** Creates the pipe, on the link's event loop. */
    LinkPipe(ProtocolHost host, Link link, String path, boolean relayed) {
        this.host = host;
        this.link = link;
        this.path = path;
        this.relayed = relayed;
    }

    /**
     * Returns the pipe to use from now on: one that is detached from the event loop if the link supports that, and
     * otherwise this one.
     */
    SocketPipe detached() {
        Pending<Optional<DetachedLink>> done = host.pending();
        link.loop().execute(() -> link.detach(done::complete));
        return done.await(MessageQueue.FOREVER)
                .orElseThrow()
                .<SocketPipe>map(bytes -> new DetachedPipe(host, this, bytes))
                .orElse(this);
    }

    boolean hasUnread() {
        synchronized (lock) {
            return unreadBytes > 0;
        }
    }

    @Override
    public void readTimeout(Duration newTimeout) {
        synchronized (lock) {
            timeout = newTimeout;
        }
    }

    @Override
    public void keepAlive(byte[] message, Duration interval) {
        LinkLoop loop = link.loop();
        loop.execute(() -> loop.timer(() -> {
                    boolean idle;
                    synchronized (lock) {
                        if (finished || !closeReason.isEmpty()) {
                            return;
                        }
                        idle = unsentBytes == 0;
                        unsentBytes += idle ? message.length : 0;
                    }
                    if (idle) {
                        link.write(ByteBuffer.wrap(message));
                        link.flush();
                    }
                    keepAlive(message, interval);
                })
                .at(loop.nowNs() + interval.toNanos()));
    }

    /** Wakes the reader and the writer if they can continue. */
    private void changed() {
        Pending<Boolean> reading = null;
        Pending<Boolean> writing = null;
        synchronized (lock) {
            if (unreadBytes >= wantedBytes || ended || !closeReason.isEmpty()) {
                reading = reader;
                reader = null;
            }
            if (unsentBytes < WAITING_BYTES_MAX / 2 || !closeReason.isEmpty()) {
                writing = writer;
                writer = null;
            }
        }
        if (reading != null) {
            reading.complete(true);
        }
        if (writing != null) {
            writing.complete(true);
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        return awaitUnread(1) ? take(into, offset, length) : -1;
    }

    @Override
    public void readExactly(byte[] into, int offset, int length) {
        for (int at = 0; at < length; ) {
            if (!awaitUnread(Math.min(length - at, BLOCK_BYTES))) {
                throw Pipe.endedEarly();
            }
            at += take(into, offset + at, length - at);
        }
    }

    /** Blocks until {@code bytes} bytes are available. Returns false if the stream ends first. */
    private boolean awaitUnread(int bytes) {
        long before = -1;
        int silentSteps = 0;
        while (true) {
            Pending<Boolean> change;
            Duration atMost;
            synchronized (lock) {
                if (unreadBytes >= bytes || ended) {
                    return unreadBytes >= bytes;
                }
                if (!closeReason.isEmpty()) {
                    throw new PeerException(PeerException.Code.RESET, closeReason);
                }
                silentSteps = unreadBytes == before ? silentSteps + 1 : 0;
                if (silentSteps == TIMEOUT_STEPS) {
                    throw new PeerException(
                            PeerException.Code.TIMEOUT,
                            "no data has arrived for " + timeout.toSeconds()
                                    + " s; the other side or the network has stopped, so start the transfer again");
                }
                before = unreadBytes;
                change = host.pending();
                reader = change;
                wantedBytes = bytes;
                atMost = timeout.dividedBy(TIMEOUT_STEPS);
            }
            if (change.await(atMost).isPresent()) {
                before = -1;
            }
        }
    }

    private int take(byte[] into, int offset, int length) {
        ByteBuffer first;
        int from;
        int count;
        synchronized (lock) {
            first = unread.element();
            from = first.position();
            count = Math.min(length, first.remaining());
        }
        // The event loop may append after these bytes meanwhile.
        System.arraycopy(first.array(), first.arrayOffset() + from, into, offset, count);
        synchronized (lock) {
            if (!first.position(from + count).hasRemaining()) {
                spare.push(unread.remove().array());
            }
            unreadBytes -= count;
            if (readingPaused && unreadBytes < WAITING_BYTES_MAX / 2) {
                readingPaused = false;
                link.loop().execute(() -> link.reading(true));
            }
        }
        return count;
    }

    private byte[] block() {
        synchronized (lock) {
            return spare.isEmpty() ? new byte[BLOCK_BYTES] : spare.pop();
        }
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        awaitRoom(length);
        byte[] block = length > BLOCK_BYTES / 2 && length <= BLOCK_BYTES ? block() : new byte[length];
        System.arraycopy(from, offset, block, 0, length);
        link.loop().execute(() -> {
            link.write(ByteBuffer.wrap(block, 0, length));
            link.flush();
            if (block.length == BLOCK_BYTES) {
                synchronized (lock) {
                    spare.push(block);
                }
            }
        });
    }

    private void awaitRoom(int bytes) {
        while (true) {
            Pending<Boolean> change;
            synchronized (lock) {
                if (!closeReason.isEmpty()) {
                    throw new PeerException(PeerException.Code.RESET, closeReason);
                }
                if (unsentBytes < WAITING_BYTES_MAX) {
                    unsentBytes += bytes;
                    return;
                }
                change = host.pending();
                writer = change;
            }
            change.await(MessageQueue.FOREVER);
        }
    }

    @Override
    public void close() {
        synchronized (lock) {
            finished = true;
        }
        link.loop().execute(() -> {
            if (closeTimer == null && !linkClosed) {
                closeTimer = link.loop().timer(link::abort);
                restartCloseTimer();
                link.finish();
            }
        });
    }

    private void restartCloseTimer() {
        if (closeTimer != null) {
            closeTimer.at(linkClosed ? Env.NEVER : link.loop().nowNs() + CLOSE_TIMEOUT.toNanos());
        }
    }

    @Override
    public void abort() {
        link.loop().execute(link::abort);
    }

    @Override
    public boolean usesTransitRelay() {
        return relayed;
    }

    @Override
    public String path() {
        return path;
    }

    // ---- on the link's event loop

    @Override
    public void received(ByteBuffer data) {
        synchronized (lock) {
            unreadBytes += data.remaining();
            while (data.hasRemaining()) {
                ByteBuffer last = unread.peekLast();
                if (last == null || last.limit() == last.capacity()) {
                    last = ByteBuffer.wrap(block(), 0, 0);
                    unread.add(last);
                }
                int count = Math.min(data.remaining(), last.capacity() - last.limit());
                data.get(last.array(), last.limit(), count);
                last.limit(last.limit() + count);
            }
            if (!readingPaused && unreadBytes > WAITING_BYTES_MAX) {
                readingPaused = true;
                link.reading(false);
            }
        }
        changed();
    }

    @Override
    public void pause() {}

    @Override
    public void sent(int bytes) {
        synchronized (lock) {
            unsentBytes -= bytes;
        }
        restartCloseTimer();
        changed();
    }

    @Override
    public void ended() {
        synchronized (lock) {
            ended = true;
        }
        changed();
    }

    @Override
    public void closed(String code, String reason) {
        synchronized (lock) {
            closeReason = reason.isEmpty() ? code : reason;
        }
        linkClosed = true;
        restartCloseTimer();
        changed();
    }
}
