package dev.starling.transfer;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.concurrent.MessageQueue;
import dev.starling.peer.link.DetachedLink;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** A plain link that has left its loop: bytes go between disk and socket on one thread, and so stay in one core's cache. */
final class DetachedPipe implements Carrier {
    private static final Duration LINGERS = Duration.ofSeconds(5);
    private static final int LAST_READS = 3;
    private static final int UNWANTED_BYTES = 64 << 10;

    private final ProtocolHost host;
    private final PlainPipe before;
    private final DetachedLink link;
    private final Lock writing = new ReentrantLock();
    private final Pending<Boolean> over;
    private volatile Duration patience = MessageQueue.FOREVER;

    /** @param before has what came while the link was on its loop, and ends it */
    DetachedPipe(ProtocolHost host, PlainPipe before, DetachedLink link) {
        this.host = host;
        this.before = before;
        this.link = link;
        over = host.pending();
    }

    @Override
    public void patience(Duration each) {
        patience = each;
    }

    @Override
    public void signOfLife(byte[] sign, Duration every) {
        host.apart("signs of life", () -> {
            try {
                while (over.await(every).isEmpty()) {
                    if (writing.tryLock()) {
                        try {
                            link.write(sign, 0, sign.length);
                        } finally {
                            writing.unlock();
                        }
                    }
                }
            } catch (PeerException gone) {
                // The thread that reads learns that, too.
            }
        });
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        return before.hasUnread() ? before.read(into, offset, length) : link.read(into, offset, length, patience);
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
        if (over.complete(true)) {
            link.finish();
            linger();
        }
    }

    /** Until the other side has ended, too: what a socket has not got across when it is given up is lost. */
    private void linger() {
        byte[] unwanted = new byte[UNWANTED_BYTES];
        try {
            for (int reads = 0; reads < LAST_READS && link.read(unwanted, 0, unwanted.length, LINGERS) >= 0; reads++) {
                // Signs of life.
            }
        } catch (PeerException gone) {
            // That is an end, too.
        }
        before.abort();
    }

    @Override
    public void abort() {
        over.complete(true);
        before.abort();
    }

    @Override
    public String way() {
        return before.way();
    }
}
