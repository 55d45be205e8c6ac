package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The framing of Starling's transfer protocol: a type byte, a 32-bit length and the body. Several threads may write.
 */
final class TransferFraming {
    /** The end of every error about data that the transfer protocol does not allow. */
    static final String VIOLATION = "; that violates the transfer protocol and is not a problem with your files."
            + " Update the programs on both sides, and try again";

    /** The transfer's id, which receivers use to exchange pieces, followed by the {@link Listing}. */
    static final byte LISTING = 'L';
    /** The number and SHA-256 hash of each piece that the receiver has from an earlier attempt. */
    static final byte HAVE = 'H';
    /** Like {@link #HAVE}, but more follow. The sender verifies these meanwhile. */
    static final byte HAVE_SOME = 'S';
    /** The bit set of those pieces that are correct. */
    static final byte CONFIRMED = 'C';
    /** The next slice of a piece: the piece number, followed by the data. */
    static final byte PIECE = 'P';
    /** A referral: the number and SHA-256 hash of a piece, and the id and addresses of a receiver that has it. */
    static final byte REFERRAL = 'E';
    /** The number of a piece that has arrived. */
    static final byte GOT = 'G';
    /** The number of a piece that could not be fetched, followed by the id of the peer that failed. */
    static final byte MISSED = 'M';
    /** The end of the transfer. A non-empty body is the reason why the data is invalid. */
    static final byte END = 'X';
    /** The receiver has saved everything. */
    static final byte DONE = 'D';
    /** Has no content, and only shows that the other side is still there. */
    static final byte KEEP_ALIVE = 'K';
    /** The receiver does not accept the transfer: 1 if it may do so later and otherwise 0, followed by the reason. */
    static final byte REFUSAL = 'R';

    private static final int REASON_BYTES_MAX = 1024;

    static final int HASH_BYTES = 32;
    static final int MESSAGE_BYTES_MAX = 256 << 20;

    private static final int HEAD_BYTES = 5;

    /** The size of a slice. Unlike a whole piece, it stays in a core's cache between disk, cipher and socket. */
    static final int SLICE_BYTES = 256 << 10;
    /** The offset of the data in a slice's message. */
    static final int SLICE_AT = HEAD_BYTES + Integer.BYTES;

    /** One message. For types that have a piece number, {@code body} starts with it. */
    record Message(byte kind, ByteBuffer body) {
        byte[] rest() {
            byte[] rest = new byte[body.remaining()];
            body.get(rest);
            return rest;
        }
    }

    /** Not a monitor, because a write may block, which would pin a virtual thread on JDK 21. */
    private final Lock writeLock;

    private final Pipe pipe;
    /**
     * The received bytes that have not been read. A message that was written in one call arrives here without a copy.
     */
    private final ByteBuffer input = ByteBuffer.allocate(SLICE_AT + SLICE_BYTES).limit(0);

    /** Covers the largest message so far that has exceeded {@link #input}, because its content may stay in use. */
    private final ByteBudget.Lease memory;

    private volatile @Nullable PeerException refusal;

    TransferFraming(Pipe pipe, ByteBudget.Lease memory) {
        this(pipe, memory, new ReentrantLock());
    }

    TransferFraming(Pipe pipe, ByteBudget.Lease memory, Lock writeLock) {
        this.writeLock = writeLock;
        this.memory = memory;
        this.pipe = pipe;
    }

    Pipe pipe() {
        return pipe;
    }

    /** Reads the next message. Only one thread may read, and the body is valid until the next call. */
    Message read() {
        Message message = readAny();
        while (message.kind == KEEP_ALIVE) {
            message = readAny();
        }
        if (message.kind == REFUSAL && message.body.hasRemaining()) {
            boolean later = message.body.get() != 0;
            message.body.limit(Math.min(message.body.limit(), message.body.position() + REASON_BYTES_MAX));
            PeerException refused = new PeerException(
                    later ? PeerException.Code.BUSY : PeerException.Code.STORAGE,
                    Bytes.wrap(message.rest()).text());
            refusal = refused;
            throw refused;
        }
        return message;
    }

    /** Returns the refusal that {@link #read()} has thrown. It explains why a concurrent write has failed. */
    Optional<PeerException> refusal() {
        return Optional.ofNullable(refusal);
    }

    void writeRefusal(boolean later, String reason) {
        write(
                REFUSAL,
                Bytes.concat(Bytes.of((byte) (later ? 1 : 0)), Bytes.utf8(reason))
                        .backingArray());
    }

    private Message readAny() {
        await(HEAD_BYTES);
        byte kind = input.get();
        int length = input.getInt();
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "the other side sent a message of " + (length & 0xffff_ffffL)
                            + " bytes, which exceeds the size limit" + VIOLATION);
        }
        if (length > input.capacity()) {
            reserve(memory, length);
            byte[] body = new byte[length];
            int there = input.remaining();
            input.get(body, 0, there);
            pipe.readExactly(body, there, length - there);
            return new Message(kind, ByteBuffer.wrap(body));
        }
        await(length);
        int at = input.position();
        input.position(at + length);
        return new Message(kind, ByteBuffer.wrap(input.array(), at, length));
    }

    /** Grows a lease to the size of a message, or throws with {@code TOO_LARGE}. */
    static void reserve(ByteBudget.Lease memory, int bytes) {
        if (!memory.resize(Math.max(memory.bytes(), bytes))) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a message of " + bytes + " bytes from the other side does not fit into the memory for transfers;"
                            + " send fewer files at once, or raise the heap limit, as with STARLING_JAVA_OPTS=-Xmx4g");
        }
    }

    /** Returns an empty lease for the large messages of a transfer. */
    static ByteBudget.Lease lease(ProtocolHost host) {
        return InternalHost.of(host).budgets().get(HeapBudgets.Use.MESSAGES).lease();
    }

    private void await(int bytes) {
        if (!input.hasRemaining() || input.position() + bytes > input.capacity()) {
            input.compact().flip();
        }
        while (input.remaining() < bytes) {
            int count = pipe.read(input.array(), input.limit(), input.capacity() - input.limit());
            if (count < 0) {
                throw Pipe.endedEarly();
            }
            input.limit(input.limit() + count);
        }
    }

    /** Reads the next message, which must have this type. */
    Message read(byte kind) {
        Message message = read();
        if (message.kind != kind) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the other side sent an unexpected message of type '" + (char) message.kind + "'" + VIOLATION);
        }
        return message;
    }

    void write(byte kind, byte[] body) {
        writeLock.lock();
        try {
            byte[] message = ByteBuffer.allocate(HEAD_BYTES + body.length)
                    .put(kind)
                    .putInt(body.length)
                    .put(body)
                    .array();
            pipe.write(message, 0, message.length);
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Writes a slice.
     *
     * @param message holds {@code length} bytes of the piece from {@link #SLICE_AT} onwards, and may be reused
     *     afterwards
     */
    void writeSlice(int piece, byte[] message, int length) {
        writeLock.lock();
        try {
            ByteBuffer.wrap(message).put(PIECE).putInt(Integer.BYTES + length).putInt(piece);
            pipe.write(message, 0, SLICE_AT + length);
        } finally {
            writeLock.unlock();
        }
    }

    void write(byte kind, int number, byte... more) {
        write(
                kind,
                ByteBuffer.allocate(Integer.BYTES + more.length)
                        .putInt(number)
                        .put(more)
                        .array());
    }

    static BitSet bits(byte[] bytes, int count) {
        BitSet bits = BitSet.valueOf(bytes);
        if (bits.length() > count) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL, "the other side confirmed a piece that does not exist" + VIOLATION);
        }
        return bits;
    }
}
