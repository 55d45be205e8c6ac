package dev.starling.transfer;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A plain link, for threads that wait. */
final class PlainPipe implements Pipe, LinkHandler {
    private static final int WAITING_BYTES_MAX = 2 << 20;

    private final ProtocolHost host;
    private final Link link;
    private final String way;

    /** Guards what follows. */
    private final Object lock = new Object();

    private final Deque<ByteBuffer> unread = new ArrayDeque<>();
    private long unreadBytes;
    private boolean held;
    private long unsentBytes;
    private boolean ended;
    private String gone = "";
    private @Nullable Pending<Boolean> reader;
    private @Nullable Pending<Boolean> writer;
    private Duration patience = Letters.FOREVER;

    /** On the link's loop. */
    PlainPipe(ProtocolHost host, Link link, String way) {
        this.host = host;
        this.link = link;
        this.way = way;
    }

    /** Whoever waits longer from now on fails with TIMEOUT. */
    void patience(Duration each) {
        synchronized (lock) {
            patience = each;
        }
    }

    private void changed() {
        Pending<Boolean> reading;
        Pending<Boolean> writing;
        synchronized (lock) {
            reading = reader;
            writing = writer;
            reader = null;
            writer = null;
        }
        if (reading != null) {
            reading.complete(true);
        }
        if (writing != null) {
            writing.complete(true);
        }
    }

    private void await(Pending<Boolean> change, Duration atMost) {
        if (change.await(atMost).isEmpty()) {
            throw new PeerException(PeerException.Code.TIMEOUT, "nothing has come for " + atMost.toSeconds() + " s");
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        while (true) {
            Pending<Boolean> change;
            Duration atMost;
            synchronized (lock) {
                ByteBuffer first = unread.peek();
                if (first != null) {
                    return take(first, into, offset, length);
                }
                if (ended) {
                    return -1;
                }
                if (!gone.isEmpty()) {
                    throw new PeerException(PeerException.Code.RESET, gone);
                }
                change = host.pending();
                reader = change;
                atMost = patience;
            }
            await(change, atMost);
        }
    }

    private int take(ByteBuffer first, byte[] into, int offset, int length) {
        int count = Math.min(length, first.remaining());
        first.get(into, offset, count);
        if (!first.hasRemaining()) {
            unread.remove();
        }
        unreadBytes -= count;
        if (held && unreadBytes < WAITING_BYTES_MAX / 2) {
            held = false;
            link.loop().execute(() -> link.reading(true));
        }
        return count;
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        while (true) {
            Pending<Boolean> change;
            synchronized (lock) {
                if (!gone.isEmpty()) {
                    throw new PeerException(PeerException.Code.RESET, gone);
                }
                if (unsentBytes < WAITING_BYTES_MAX) {
                    unsentBytes += length;
                    break;
                }
                change = host.pending();
                writer = change;
            }
            await(change, Letters.FOREVER);
        }
        ByteBuffer copy = ByteBuffer.wrap(Arrays.copyOfRange(from, offset, offset + length));
        link.loop().execute(() -> {
            link.write(copy);
            link.flush();
        });
    }

    @Override
    public void close() {
        link.loop().execute(link::finish);
    }

    @Override
    public void abort() {
        link.loop().execute(link::abort);
    }

    @Override
    public String way() {
        return way;
    }

    // ---- on the link's loop

    @Override
    public void received(ByteBuffer data) {
        ByteBuffer copy = ByteBuffer.allocate(data.remaining()).put(data).flip();
        synchronized (lock) {
            unread.add(copy);
            unreadBytes += copy.remaining();
            if (!held && unreadBytes > WAITING_BYTES_MAX) {
                held = true;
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
            gone = reason.isEmpty() ? code : reason;
        }
        changed();
    }
}
