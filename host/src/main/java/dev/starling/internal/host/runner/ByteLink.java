package dev.starling.internal.host.runner;

import dev.starling.core.Env;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A plain byte stream with a replaceable protocol handler, such as a handshake followed by messages. Any thread may
 * send; everything else runs on the link's loop.
 */
public final class ByteLink implements LinkHandler {
    /** The handler of one protocol phase. */
    public interface Handler {
        /** Called when this handler takes over the link. */
        default void begin(ByteLink link) {}

        /**
         * Consumes as many bytes as possible. The rest is offered again when more arrive.
         *
         * @throws IllegalArgumentException for a protocol violation, which aborts the link
         */
        void received(ByteLink link, ByteBuffer data);

        /** Called when the send queue has drained enough for more data. */
        default void writable(ByteLink link) {}

        /** Called when the remote peer has finished sending. */
        default void ended(ByteLink link) {
            link.abort();
        }

        /** Called when the link has closed. */
        void closed(ByteLink link);
    }

    /** The limit on an incomplete message. Gnutella's have up to 64 KiB and a header. */
    private static final int BUFFERED_BYTES_MAX = 65 << 10;
    /** The limit on unsent bytes. A peer that reads more slowly is disconnected. */
    private static final long UNSENT_MAX = 1 << 20;

    /** The low-water mark at which a bulk sender continues. */
    public static final int LOW_WATER_BYTES = 256 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Link link;
    private final AtomicLong unsent = new AtomicLong();
    private Handler handler;
    private ByteBuffer left = NOTHING;
    private LinkLoop.@Nullable Timer expiry;
    private boolean handedOver;
    private boolean closed;

    private ByteLink(Link link, Handler handler) {
        this.link = link;
        this.handler = handler;
    }

    /** Attaches a handler to a new link. */
    public static ByteLink begin(Link link, Handler handler) {
        ByteLink made = new ByteLink(link, handler);
        handler.begin(made);
        return made;
    }

    public LinkLoop loop() {
        return link.loop();
    }

    public Link link() {
        return link;
    }

    /**
     * Aborts the link after a timeout, unless the handler is replaced or {@link #cancelTimeout} is called first. Called on the
     * link's loop.
     */
    public void abortAfter(Duration timeout) {
        cancelTimeout();
        LinkLoop.Timer waiting = loop().timer(this::abort);
        waiting.at(loop().nowNs() + timeout.toNanos());
        expiry = waiting;
    }

    /** Cancels the timeout of {@link #abortAfter}. Called on the link's loop. */
    public void cancelTimeout() {
        LinkLoop.Timer waiting = expiry;
        if (waiting != null) {
            waiting.at(Env.NEVER);
            expiry = null;
        }
    }

    /** Replaces the handler. The new one receives the unconsumed bytes. */
    public void become(Handler next) {
        cancelTimeout();
        handler = next;
        handedOver = true;
        next.begin(this);
    }

    /** Returns the number of unsent bytes. */
    public long unsent() {
        return unsent.get();
    }

    /** Sends bytes, which the caller must not modify afterwards. Thread-safe. */
    public void send(byte[] bytes) {
        if (unsent.addAndGet(bytes.length) > UNSENT_MAX) {
            abort();
            return;
        }
        link.loop().execute(() -> {
            link.write(ByteBuffer.wrap(bytes));
            link.flush();
        });
    }

    /** Ends the output after the bytes that have been sent. */
    public void finish() {
        link.loop().execute(link::finish);
    }

    public void abort() {
        link.loop().execute(link::abort);
    }

    @Override
    public void received(ByteBuffer data) {
        ByteBuffer all = data;
        if (left.hasRemaining()) {
            all = ByteBuffer.allocate(left.remaining() + data.remaining());
            all.put(left).put(data).flip();
        }
        try {
            boolean further = true;
            while (further && all.hasRemaining() && !closed) {
                int before = all.position();
                handedOver = false;
                handler.received(this, all);
                further = handedOver || all.position() != before;
            }
        } catch (IllegalArgumentException malformed) {
            all.position(all.limit());
            abort();
        }
        keep(all);
    }

    private void keep(ByteBuffer rest) {
        if (!rest.hasRemaining()) {
            left = NOTHING;
        } else if (rest.remaining() > BUFFERED_BYTES_MAX) {
            left = NOTHING;
            abort();
        } else {
            left = ByteBuffer.allocate(rest.remaining()).put(rest).flip();
        }
        // The caller's buffer is now fully consumed, whatever the handler has left.
    }

    @Override
    public void pause() {}

    @Override
    public void sent(int bytes) {
        long left = unsent.addAndGet(-bytes);
        if (left <= LOW_WATER_BYTES && left + bytes > LOW_WATER_BYTES && !closed) {
            handler.writable(this);
        }
    }

    @Override
    public void ended() {
        handler.ended(this);
    }

    @Override
    public void closed(String code, String reason) {
        closed = true;
        cancelTimeout();
        handler.closed(this);
    }
}
