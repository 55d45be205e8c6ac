package dev.starling.transfer;

import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** How the two sides of a transfer talk: a letter, a length and so many bytes, one behind the other. Several threads may write. */
final class Wire {
    /** What is given ({@link Listing}), and the id of the transfer for those who pass pieces on. */
    static final byte LISTING = 'L';
    /** Pieces that are there from an earlier attempt: number and SHA-256 of each. */
    static final byte HAVE = 'H';
    /** The same, and more will follow: the sender checks these meanwhile. */
    static final byte HAVE_SOME = 'S';
    /** Those of them that are as they should be, as a bit set. */
    static final byte CONFIRMED = 'C';
    /** The next slice of a piece: its number, then the bytes. */
    static final byte PIECE = 'P';
    /** Who has a piece: its number, its SHA-256, the peer and its addresses. */
    static final byte ELSEWHERE = 'E';
    /** A piece has arrived: its number. */
    static final byte GOT = 'G';
    /** A piece could not be got from a peer: its number, then the peer. */
    static final byte MISSED = 'M';
    /** All has been given; then why it is not right, if it is not. */
    static final byte END = 'X';
    /** All is in its place. */
    static final byte DONE = 'D';

    static final int HASH_BYTES = 32;
    static final int MESSAGE_BYTES_MAX = 256 << 20;

    private static final int HEAD_BYTES = 5;

    /** So many stay in a core's cache on their way between disk, cipher and socket; a whole piece does not. */
    static final int SLICE_BYTES = 256 << 10;
    /** Where they begin in their message. */
    static final int SLICE_AT = HEAD_BYTES + Integer.BYTES;

    /** One message; {@code body} begins with a number for those that have one. */
    record Message(byte kind, ByteBuffer body) {
        byte[] rest() {
            byte[] rest = new byte[body.remaining()];
            body.get(rest);
            return rest;
        }
    }

    /** Not a monitor, because a write may block, which would pin a virtual thread on JDK 21. */
    private final Lock writeLock = new ReentrantLock();

    private final Pipe pipe;
    /** What has come and is not read yet. A message that was written at once comes here without a copy. */
    private final ByteBuffer come = ByteBuffer.allocate(SLICE_AT + SLICE_BYTES).limit(0);

    Wire(Pipe pipe) {
        this.pipe = pipe;
    }

    Pipe pipe() {
        return pipe;
    }

    /** For one thread. The body is lent until the next message is read. */
    Message read() {
        await(HEAD_BYTES);
        byte kind = come.get();
        int length = come.getInt();
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new PeerException(PeerException.Code.TOO_LARGE, "a message of " + (length & 0xffff_ffffL) + " bytes");
        }
        if (length > come.capacity()) {
            byte[] body = new byte[length];
            int there = come.remaining();
            come.get(body, 0, there);
            pipe.readExactly(body, there, length - there);
            return new Message(kind, ByteBuffer.wrap(body));
        }
        await(length);
        int at = come.position();
        come.position(at + length);
        return new Message(kind, ByteBuffer.wrap(come.array(), at, length));
    }

    private void await(int bytes) {
        if (!come.hasRemaining() || come.position() + bytes > come.capacity()) {
            come.compact().flip();
        }
        while (come.remaining() < bytes) {
            int count = pipe.read(come.array(), come.limit(), come.capacity() - come.limit());
            if (count < 0) {
                throw Pipe.endedEarly();
            }
            come.limit(come.limit() + count);
        }
    }

    /** The next message, which is of this kind. */
    Message read(byte kind) {
        Message message = read();
        if (message.kind != kind) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL, "the other side says '" + (char) message.kind + "' out of its turn");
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

    /** @param message has so many bytes of the piece from {@link #SLICE_AT} on, and can be used again afterwards */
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
            throw new PeerException(PeerException.Code.PROTOCOL, "a piece that there is not");
        }
        return bits;
    }
}
