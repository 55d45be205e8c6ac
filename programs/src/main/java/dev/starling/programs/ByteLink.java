package dev.starling.programs;

import dev.starling.core.Env;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.link.LinkLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A plain byte stream with another host, and what is being talked on it: a handshake first, messages afterwards. Sends from
 * any thread; everything else happens on the link's loop.
 */
public final class ByteLink implements LinkHandler {
    /** What is talked. */
    public interface Talk {
        /** The link is this talk's from now on. */
        default void begin(ByteLink link) {}

        /**
         * Takes as much as it can of the bytes at hand; what is left comes again, with more behind it.
         *
         * @throws IllegalArgumentException for what no honest peer sends: the link is given up
         */
        void received(ByteLink link, ByteBuffer data);

        /** Most of what was sent has left: there is room for more. */
        default void room(ByteLink link) {}

        /** The other side sends nothing more. */
        default void ended(ByteLink link) {
            link.abort();
        }

        /** The link is gone. */
        void closed(ByteLink link);
    }

    /** The longest message that may be incomplete: Gnutella's have up to 64 KiB and a header. */
    private static final int LEFT_MAX = 65 << 10;
    /** Who reads so slowly that this much waits for it is no neighbour. */
    private static final long UNSENT_MAX = 1 << 20;

    /** Who sends much sends on when no more than this waits. */
    public static final int ROOM = 256 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Link link;
    private final AtomicLong unsent = new AtomicLong();
    private Talk talk;
    private ByteBuffer left = NOTHING;
    private LinkLoop.@Nullable Timer expiry;
    private boolean handedOver;
    private boolean closed;

    private ByteLink(Link link, Talk talk) {
        this.link = link;
        this.talk = talk;
    }

    /** Begins a talk on a link that has just come to be. */
    public static ByteLink begin(Link link, Talk talk) {
        ByteLink made = new ByteLink(link, talk);
        talk.begin(made);
        return made;
    }

    public LinkLoop loop() {
        return link.loop();
    }

    public Link link() {
        return link;
    }

    /** Gives the link up unless another talk begins, or it {@link #stays}, before this has passed. Called on the link's loop. */
    public void within(Duration patience) {
        stays();
        LinkLoop.Timer waiting = loop().timer(this::abort);
        waiting.at(loop().nowNs() + patience.toNanos());
        expiry = waiting;
    }

    /** It is not given up for being silent, as {@link #within} had it. Called on the link's loop. */
    public void stays() {
        LinkLoop.Timer waiting = expiry;
        if (waiting != null) {
            waiting.at(Env.NEVER);
            expiry = null;
        }
    }

    /** Goes on with another talk; what has not been taken yet is for that one. */
    public void become(Talk next) {
        stays();
        talk = next;
        handedOver = true;
        next.begin(this);
    }

    /** How many bytes have not left yet. */
    public long unsent() {
        return unsent.get();
    }

    /** Sends bytes, which the caller does not change afterwards; from any thread. */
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

    /** After what was sent, the other side sees the end. */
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
                talk.received(this, all);
                further = handedOver || all.position() != before;
            }
        } catch (IllegalArgumentException nonsense) {
            all.position(all.limit());
            abort();
        }
        keep(all);
    }

    private void keep(ByteBuffer rest) {
        if (!rest.hasRemaining()) {
            left = NOTHING;
        } else if (rest.remaining() > LEFT_MAX) {
            left = NOTHING;
            abort();
        } else {
            left = ByteBuffer.allocate(rest.remaining()).put(rest).flip();
        }
        // The lent buffer counts as taken, whatever a talk has left of it.
    }

    @Override
    public void pause() {}

    @Override
    public void sent(int bytes) {
        long left = unsent.addAndGet(-bytes);
        if (left <= ROOM && left + bytes > ROOM && !closed) {
            talk.room(this);
        }
    }

    @Override
    public void ended() {
        talk.ended(this);
    }

    @Override
    public void closed(String code, String reason) {
        closed = true;
        stays();
        talk.closed(this);
    }
}
