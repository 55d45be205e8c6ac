package dev.starling.internal.torrent.client;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.torrent.wire.StreamEncryption;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.internal.torrent.wire.WireReader;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One BitTorrent peer connection. Any thread may send, and order is preserved; everything else runs on the link's loop.
 */
final class PeerLink implements LinkHandler {
    /** The owner of a connection during its handshake. */
    interface Owner {
        /**
         * Handles the remote handshake.
         *
         * @return the local handshake, or null for an unknown torrent
         */
        @Nullable
        WireHandshake onHandshake(PeerLink link, WireHandshake theirs);

        /** Returns the info-hashes that MSE may select. */
        Collection<Bytes> infoHashes();

        /** Called when the handshake is complete. Returns the connection's new owner. */
        Swarm linked(PeerLink link, WireHandshake theirs);

        /** Called if the connection closes during the handshake. */
        void failed(PeerLink link);
    }

    /** The torrent to which an established connection belongs. */
    interface Swarm {
        /** Returns a buffer of this length for an incoming message, with arbitrary content. */
        byte[] array(int length);

        void received(PeerLink link, WireMessage message);

        /** Reports payload bytes that have been sent. */
        void served(PeerLink link, int bytes);

        /** Tests whether reading must pause for the disk. If so, the swarm resumes the link later. */
        boolean isBehind(PeerLink link);

        void closed(PeerLink link);
    }

    private static final long HANDSHAKE_NS = 10_000_000_000L;
    /** The limit on unsent bytes. Blocks use at most a quarter of it; the rest is for other responses. */
    private static final long UNREAD_BYTES_MAX = 4 << 20;

    private static final int SERVED_STEP_BYTES = 64 << 10;

    /** A queued write, of which {@code contents} bytes are block data. {@code done} runs when its buffer is free. */
    private record PendingWrite(int bytes, int contents, Runnable done) {}

    /** A queued write with its buffer, until it is passed to the link. */
    private record Outgoing(ByteBuffer buffer, PendingWrite leaving) {}

    private final Link link;
    private final Owner owner;
    private final ByteBudget.Backlog backlog;
    private final @Nullable WireHandshake ours;
    private final ConcurrentLinkedQueue<Outgoing> outbox = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong unreadBytes = new AtomicLong();
    private final LinkLoop.Timer handshakeTimer;
    private final ByteBuffer first = ByteBuffer.allocate(WireHandshake.BYTES);
    private final WireReader reader = new WireReader(this::array);

    private @Nullable StreamEncryption mse;
    private @Nullable Swarm swarm;
    private boolean receivedAny;
    private boolean closed;

    // The writes that have not been sent, for reporting uploaded bytes.
    private final ArrayDeque<PendingWrite> leaving = new ArrayDeque<>();
    private int leftOfFirst;
    /** The payload bytes of the first write that have already been reported. */
    private int servedOfFirst;

    /** Wraps an inbound link. */
    static PeerLink accepted(Link link, ByteBudget memory, Owner owner) {
        return new PeerLink(link, memory, owner, null, /* encrypted= */ false);
    }

    /** Wraps an outbound link and sends the handshake. */
    static PeerLink dialed(Link link, ByteBudget memory, Owner owner, WireHandshake ours, boolean encrypted) {
        return new PeerLink(link, memory, owner, ours, encrypted);
    }

    private PeerLink(Link link, ByteBudget memory, Owner owner, @Nullable WireHandshake ours, boolean encrypted) {
        this.link = link;
        this.owner = owner;
        this.ours = ours;
        backlog = memory.backlog(this::abort);
        handshakeTimer = link.loop().timer(link::abort);
        handshakeTimer.at(link.loop().nowNs() + HANDSHAKE_NS);
        if (ours != null && encrypted) {
            mse = StreamEncryption.dialing(
                    ours.infoHash(), ours.encode(), link.loop().random());
            send(mse.key());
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

    /** Sends bytes, taking ownership of the array. */
    void send(byte[] bytes) {
        send(ByteBuffer.wrap(bytes), 0, () -> {});
    }

    /**
     * Sends a buffer. A peer that lets too many bytes queue up is disconnected.
     *
     * @param contents the bytes of block data in it
     * @param done runs when the buffer is free, even if nothing was sent
     */
    void send(ByteBuffer bytes, int contents, Runnable done) {
        if (unreadBytes.addAndGet(bytes.remaining()) > UNREAD_BYTES_MAX) {
            done.run();
            abort();
            return;
        }
        outbox.add(new Outgoing(bytes, new PendingWrite(bytes.remaining(), contents, done)));
        if (scheduled.compareAndSet(false, true)) {
            link.loop().execute(this::flush);
        }
    }

    private void flush() {
        scheduled.set(false);
        backlog.update(unreadBytes.get());
        boolean some = false;
        for (Outgoing next = outbox.poll(); next != null; next = outbox.poll()) {
            if (closed) {
                next.leaving().done().run();
                continue;
            }
            leaving(next.leaving());
            link.writeWithoutCopy(encrypted(next.buffer()));
            some = true;
        }
        if (some) {
            link.flush();
        }
    }

    private ByteBuffer encrypted(ByteBuffer plain) {
        if (mse == null || !mse.isDone() || !mse.isCiphered()) {
            return plain;
        }
        byte[] bytes = new byte[plain.remaining()];
        plain.get(bytes);
        mse.encrypt(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private void leaving(PendingWrite next) {
        if (leaving.isEmpty()) {
            leftOfFirst = next.bytes();
        }
        leaving.add(next);
    }

    /** Tests whether the remote peer has sent anything. */
    boolean hasReceived() {
        return receivedAny;
    }

    void abort() {
        link.loop().execute(link::abort);
    }

    /** Resumes reading after a pause. Called on the link's loop. */
    void resumeAfter(Duration pause) {
        link.loop().timer(() -> link.reading(true)).at(link.loop().nowNs() + pause.toNanos());
    }

    /** Resumes reading after the disk has caught up. */
    void resume() {
        link.loop().execute(() -> link.reading(true));
    }

    @Override
    public void received(ByteBuffer data) {
        try {
            decrypt(data);
        } catch (IllegalArgumentException malformed) {
            link.abort();
        }
        data.position(data.limit());
    }

    private void decrypt(ByteBuffer data) {
        if (!receivedAny && ours == null && !WireHandshake.isBeginning(data)) {
            mse = StreamEncryption.accepting(owner::infoHashes, link.loop().random());
            send(mse.key());
        }
        receivedAny = true;
        StreamEncryption known = mse;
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
                // This bypasses the outbox, which encrypts everything after the handshake.
                link.write(ByteBuffer.wrap(answer));
                link.flush();
                unreadBytes.addAndGet(answer.length);
                leaving(new PendingWrite(answer.length, 0, () -> {}));
            }
            if (known.isDone()) {
                plain(ByteBuffer.wrap(known.rest()));
            }
        }
    }

    private void plain(ByteBuffer data) {
        if (swarm == null) {
            readHandshake(data);
        }
        Swarm known = swarm;
        if (known != null && !closed) {
            reader.feed(data, message -> known.received(this, message));
            if (known.isBehind(this)) {
                link.reading(false);
            }
        }
    }

    private void readHandshake(ByteBuffer data) {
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
            WireHandshake answer = owner.onHandshake(this, theirs);
            if (answer == null) {
                link.abort();
                return;
            }
            send(answer.encode());
        } else if (!ours.infoHash().equals(theirs.infoHash())) {
            link.abort();
            return;
        }
        handshakeTimer.at(Env.NEVER);
        swarm = owner.linked(this, theirs);
    }

    @Override
    public void pause() {}

    @Override
    public void sent(int bytes) {
        backlog.update(unreadBytes.addAndGet(-bytes));
        int left = bytes;
        int contents = 0;
        while (left > 0 && !leaving.isEmpty()) {
            int count = Math.min(left, leftOfFirst);
            left -= count;
            leftOfFirst -= count;
            if (leftOfFirst == 0) {
                PendingWrite gone = leaving.removeFirst();
                gone.done().run();
                contents += gone.contents() - servedOfFirst;
                servedOfFirst = 0;
                leftOfFirst = leaving.isEmpty() ? 0 : leaving.getFirst().bytes();
            }
        }
        // A uTP link reports bytes only when they are acknowledged. Without partial reports it would run dry before a
        // long write completes.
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
        backlog.close();
        leaving.forEach(lost -> lost.done().run());
        leaving.clear();
        handshakeTimer.at(Env.NEVER);
        if (swarm != null) {
            swarm.closed(this);
        } else {
            owner.failed(this);
        }
    }
}
