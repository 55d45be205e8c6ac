package dev.starling.transfer;

import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/** How the two sides of a transfer talk: a letter, a length and so many bytes, one behind the other. Several threads may write. */
final class Wire {
    /** What is given ({@link Listing}), and the id of the transfer for those who pass pieces on. */
    static final byte LISTING = 'L';
    /** Pieces that are there from an earlier attempt: number and SHA-256 of each. */
    static final byte HAVE = 'H';
    /** Those of them that are as they should be, as a bit set. */
    static final byte CONFIRMED = 'C';
    /** A piece: its number, then its bytes. */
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

    /** One message; {@code body} begins with a number for those that have one. */
    record Message(byte kind, ByteBuffer body) {
        byte[] rest() {
            byte[] rest = new byte[body.remaining()];
            body.get(rest);
            return rest;
        }
    }

    private final Pipe pipe;
    private byte[] piece = new byte[0];

    Wire(Pipe pipe) {
        this.pipe = pipe;
    }

    Pipe pipe() {
        return pipe;
    }

    /** For one thread. The body of a piece is lent until the next one is read. */
    Message read() {
        ByteBuffer head = ByteBuffer.wrap(pipe.readExactly(HEAD_BYTES));
        byte kind = head.get();
        int length = head.getInt();
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new PeerException(PeerException.Code.TOO_LARGE, "a message of " + (length & 0xffff_ffffL) + " bytes");
        }
        if (kind != PIECE) {
            return new Message(kind, ByteBuffer.wrap(pipe.readExactly(length)));
        }
        if (piece.length < length) {
            piece = new byte[length];
        }
        pipe.readExactly(piece, 0, length);
        return new Message(kind, ByteBuffer.wrap(piece, 0, length));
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
        write(kind, body, body.length);
    }

    /** The first bytes of an array that is used again afterwards. */
    synchronized void write(byte kind, byte[] body, int length) {
        byte[] head = ByteBuffer.allocate(HEAD_BYTES).put(kind).putInt(length).array();
        pipe.write(head, 0, head.length);
        if (length > 0) {
            pipe.write(body, 0, length);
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
