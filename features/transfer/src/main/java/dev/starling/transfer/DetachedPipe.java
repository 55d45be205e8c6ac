package dev.starling.transfer;

import dev.starling.internal.host.MessageQueue;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.DetachedLink;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A pipe over a socket that was detached from its event loop. One thread moves the bytes between disk and socket, so
 * they stay in one core's cache.
 */
final class DetachedPipe implements SocketPipe {
    private static final Duration LINGERS = Duration.ofSeconds(5);
    private static final int LAST_READS = 3;
    private static final int UNWANTED_BYTES = 64 << 10;

    private final ProtocolHost host;
    private final LinkPipe before;
    private final DetachedLink link;
    private final Lock writing = new ReentrantLock();
    private final Pending<Boolean> closed;
    private volatile Duration timeout = MessageQueue.FOREVER;

    /**
     * Creates a pipe.
     *
     * @param before the pipe that holds the data received before detaching, and that closes the link
     */
    DetachedPipe(ProtocolHost host, LinkPipe before, DetachedLink link) {
        this.host = host;
        this.before = before;
        this.link = link;
        closed = host.pending();
    }

    @Override
    public void readTimeout(Duration newTimeout) {
        timeout = newTimeout;
    }

    @Override
    public void keepAlive(byte[] message, Duration interval) {
        host.spawn("keep-alive", () -> {
            try {
                while (closed.await(interval).isEmpty()) {
                    if (writing.tryLock()) {
                        try {
                            link.write(message, 0, message.length);
                        } finally {
                            writing.unlock();
                        }
                    }
                }
            } catch (PeerException gone) {
                // The reading thread reports this failure.
            }
        });
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        return before.hasUnread() ? before.read(into, offset, length) : link.read(into, offset, length, timeout);
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        writing.lock();
        try {
            link.write(from, offset, length);
        } finally {
            writing.unlock();
        }
    }

    @Override
    public void close() {
        if (closed.complete(true)) {
            link.finish();
            linger();
        }
    }

    /** Waits until the other side has closed too, because closing the socket earlier could discard unsent data. */
    private void linger() {
        byte[] unwanted = new byte[UNWANTED_BYTES];
        try {
            for (int reads = 0; reads < LAST_READS && link.read(unwanted, 0, unwanted.length, LINGERS) >= 0; reads++) {
                // These are keep-alives, which are discarded.
            }
        } catch (PeerException gone) {
            // A failure also ends the connection.
        }
        before.abort();
    }

    @Override
    public void abort() {
        closed.complete(true);
        before.abort();
    }

    @Override
    public boolean usesTransitRelay() {
        return before.usesTransitRelay();
    }

    @Override
    public String path() {
        return before.path();
    }
}
