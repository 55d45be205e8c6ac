package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.wire.Disguise;
import dev.starling.bittorrent.wire.WireHandshake;
import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.bittorrent.wire.WireReader;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.link.LinkLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One connection with a peer. Sends from any thread, in order; all else happens on the link's loop. */
final class PeerLink implements LinkHandler {
    /** Whom it serves. */
    interface Owner {
        /**
         * The other side has said what it wants.
         *
         * @return what we answer, or null for a torrent that we know nothing of
         */
        @Nullable
        WireHandshake greeted(PeerLink link, WireHandshake theirs);

        /** The torrents that may be spoken of. */
        Collection<Bytes> infoHashes();

        /** Handshakes are done; the owner from now on. */
        Swarm linked(PeerLink link, WireHandshake theirs);

        /** It ended before that. */
        void failed(PeerLink link);
    }

    /** The torrent that it belongs to. */
    interface Swarm {
        /** Room for a message that comes: of this length, with any content. */
        byte[] array(int length);

        void received(PeerLink link, WireMessage message);

        /** So many bytes of contents have left. */
        void served(PeerLink link, int bytes);

        /** Whether the disk is behind, so that nothing more should come for now; the link is resumed later. */
        boolean isBehind(PeerLink link);

        void closed(PeerLink link);
    }

    private static final long HANDSHAKE_NS = 10_000_000_000L;
    /** Of contents a quarter of that is on its way at most; the rest is for whoever asks for much else, and reads it. */
    private static final long UNREAD_BYTES_MAX = 4 << 20;

    private static final int SERVED_STEP_BYTES = 64 << 10;

    /** Something to send, of which {@code contents} were asked for; {@code done} is run when the buffer is not needed any more. */
    private record Leaving(int bytes, int contents, Runnable done) {}

    /** The same with its bytes, until the link has them. */
    private record Outgoing(ByteBuffer buffer, Leaving leaving) {}

    private final Link link;
    private final Owner owner;
    private final @Nullable WireHandshake ours;
    private final ConcurrentLinkedQueue<Outgoing> outbox = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong unreadBytes = new AtomicLong();
    private final LinkLoop.Timer patience;
    private final ByteBuffer first = ByteBuffer.allocate(WireHandshake.BYTES);
    private final WireReader reader = new WireReader(this::array);

    private @Nullable Disguise disguise;
    private @Nullable Swarm swarm;
    private boolean heard;
    private boolean closed;

    // What was written and has not left, to know when contents have.
    private final ArrayDeque<Leaving> leaving = new ArrayDeque<>();
    private int leftOfFirst;
    /** Of its contents, so many count as served already. */
    private int servedOfFirst;

    /** Where the other side has connected. */
    static PeerLink accepted(Link link, Owner owner) {
        return new PeerLink(link, owner, null, /* disguised= */ false);
    }

    /** Where we have, to begin with this. */
    static PeerLink dialed(Link link, Owner owner, WireHandshake ours, boolean disguised) {
        return new PeerLink(link, owner, ours, disguised);
    }

    private PeerLink(Link link, Owner owner, @Nullable WireHandshake ours, boolean disguised) {
        this.link = link;
        this.owner = owner;
        this.ours = ours;
        patience = link.loop().timer(link::abort);
        patience.at(link.loop().nowNs() + HANDSHAKE_NS);
        if (ours != null && disguised) {
            disguise =
                    Disguise.dialing(ours.infoHash(), ours.encode(), link.loop().random());
            send(disguise.key());
        } else if (ours != null) {
            send(ours.encode());
        }
    }

    Link link() {
        return link;
    }

    private byte[] array(int length) {
        return swarm == null ? new byte[length] : swarm.array(length);
    }

    /** The bytes are given away. */
    void send(byte[] bytes) {
        send(ByteBuffer.wrap(bytes), 0, () -> {});
    }

    /**
     * Who lets too many bytes wait is not talked to any more.
     *
     * @param contents so many of them were asked for
     * @param done run when the buffer is not needed any more, also where nothing is sent
     */
    void send(ByteBuffer bytes, int contents, Runnable done) {
        if (unreadBytes.addAndGet(bytes.remaining()) > UNREAD_BYTES_MAX) {
            done.run();
            abort();
            return;
        }
        outbox.add(new Outgoing(bytes, new Leaving(bytes.remaining(), contents, done)));
        if (scheduled.compareAndSet(false, true)) {
            link.loop().execute(this::flush);
        }
    }

    private void flush() {
        scheduled.set(false);
        boolean some = false;
        for (Outgoing next = outbox.poll(); next != null; next = outbox.poll()) {
            if (closed) {
                next.leaving().done().run();
                continue;
            }
            leaving(next.leaving());
            link.lend(disguised(next.buffer()));
            some = true;
        }
        if (some) {
            link.flush();
        }
    }

    private ByteBuffer disguised(ByteBuffer plain) {
        if (disguise == null || !disguise.isDone() || !disguise.isCiphered()) {
            return plain;
        }
        byte[] bytes = new byte[plain.remaining()];
        plain.get(bytes);
        disguise.encrypt(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private void leaving(Leaving next) {
        if (leaving.isEmpty()) {
            leftOfFirst = next.bytes();
        }
        leaving.add(next);
    }

    /** Whether the other side has said anything. */
    boolean hasHeard() {
        return heard;
    }

    void abort() {
        link.loop().execute(link::abort);
    }

    /** On the link's loop. */
    void resumeAfter(Duration pause) {
        link.loop().timer(() -> link.reading(true)).at(link.loop().nowNs() + pause.toNanos());
    }

    /** The disk has caught up. */
    void resume() {
        link.loop().execute(() -> link.reading(true));
    }

    @Override
    public void received(ByteBuffer data) {
        try {
            undisguised(data);
        } catch (IllegalArgumentException nonsense) {
            link.abort();
        }
        data.position(data.limit());
    }

    private void undisguised(ByteBuffer data) {
        if (!heard && ours == null && !WireHandshake.isBeginning(data)) {
            disguise = Disguise.accepting(owner::infoHashes, link.loop().random());
            send(disguise.key());
        }
        heard = true;
        Disguise known = disguise;
        if (known == null) {
            plain(data);
        } else if (known.isDone()) {
            if (known.isCiphered()) {
                byte[] clear = new byte[data.remaining()];
                data.get(clear);
                known.decrypt(clear, 0, clear.length);
                plain(ByteBuffer.wrap(clear));
            } else {
                plain(data);
            }
        } else {
            byte[] answer = known.received(data);
            if (answer.length > 0) {
                // Not through the outbox, which enciphers what comes after this.
                link.write(ByteBuffer.wrap(answer));
                link.flush();
                unreadBytes.addAndGet(answer.length);
                leaving(new Leaving(answer.length, 0, () -> {}));
            }
            if (known.isDone()) {
                plain(ByteBuffer.wrap(known.rest()));
            }
        }
    }

    private void plain(ByteBuffer data) {
        if (swarm == null) {
            greet(data);
        }
        Swarm known = swarm;
        if (known != null && !closed) {
            reader.feed(data, message -> known.received(this, message));
            if (known.isBehind(this)) {
                link.reading(false);
            }
        }
    }

    private void greet(ByteBuffer data) {
        while (first.hasRemaining() && data.hasRemaining()) {
            first.put(data.get());
        }
        if (!WireHandshake.isBeginning(first.duplicate().flip())) {
            throw new IllegalArgumentException("another protocol");
        }
        if (first.hasRemaining()) {
            return;
        }
        WireHandshake theirs = WireHandshake.decode(first.array());
        if (ours == null) {
            WireHandshake answer = owner.greeted(this, theirs);
            if (answer == null) {
                link.abort();
                return;
            }
            send(answer.encode());
        } else if (!ours.infoHash().equals(theirs.infoHash())) {
            link.abort();
            return;
        }
        patience.at(Env.NEVER);
        swarm = owner.linked(this, theirs);
    }

    @Override
    public void pause() {}

    @Override
    public void sent(int bytes) {
        unreadBytes.addAndGet(-bytes);
        int left = bytes;
        int contents = 0;
        while (left > 0 && !leaving.isEmpty()) {
            int count = Math.min(left, leftOfFirst);
            left -= count;
            leftOfFirst -= count;
            if (leftOfFirst == 0) {
                Leaving gone = leaving.removeFirst();
                gone.done().run();
                contents += gone.contents() - servedOfFirst;
                servedOfFirst = 0;
                leftOfFirst = leaving.isEmpty() ? 0 : leaving.getFirst().bytes();
            }
        }
        // Bytes leave a link of uTP when they are acknowledged: it would run dry before the end of a long run is.
        int more = leaving.isEmpty() ? 0 : leaving.getFirst().contents() - leftOfFirst - servedOfFirst;
        if (more >= SERVED_STEP_BYTES) {
            servedOfFirst += more;
            contents += more;
        }
        if (contents > 0 && swarm != null) {
            swarm.served(this, contents);
        }
    }

    @Override
    public void ended() {
        link.abort();
    }

    @Override
    public void closed(String code, String reason) {
        closed = true;
        leaving.forEach(lost -> lost.done().run());
        leaving.clear();
        patience.at(Env.NEVER);
        if (swarm != null) {
            swarm.closed(this);
        } else {
            owner.failed(this);
        }
    }
}
