package dev.starling.internal.torrent.wire;

import dev.starling.core.Bytes;
import dev.starling.internal.torrent.wire.WireMessage.Block;
import java.nio.ByteBuffer;

/** Encodes and decodes peer wire messages. */
public final class WireCodec {
    /** The size of a piece message's header: length, type, piece index and offset. */
    public static final int DATA_HEAD_BYTES = 13;

    private static final int CHOKE = 0;
    private static final int UNCHOKE = 1;
    private static final int INTERESTED = 2;
    private static final int NOT_INTERESTED = 3;
    private static final int HAVE = 4;
    private static final int BITFIELD = 5;
    private static final int REQUEST = 6;
    private static final int PIECE = 7;
    private static final int CANCEL = 8;
    private static final int PORT = 9;
    private static final int SUGGEST = 0x0d;
    private static final int HAVE_ALL = 0x0e;
    private static final int HAVE_NONE = 0x0f;
    private static final int REJECT = 0x10;
    private static final int ALLOWED_FAST = 0x11;
    private static final int EXTENDED = 0x14;

    private static final int INT = Integer.BYTES;

    /** The standard block size (BEP 3). */
    public static final int BLOCK_BYTES = 16 << 10;
    /** The longest block that Starling serves, and requests from a peer that advertises support for it. */
    public static final int LONG_BLOCK_BYTES = 256 << 10;

    private WireCodec() {}

    /** Encodes a message with its length prefix. */
    public static byte[] encode(WireMessage message) {
        return switch (message) {
            case WireMessage.KeepAlive m -> new byte[INT];
            case WireMessage.Choke m -> kind(m.choked() ? CHOKE : UNCHOKE);
            case WireMessage.Interest m -> kind(m.wanted() ? INTERESTED : NOT_INTERESTED);
            case WireMessage.Have m -> numbers(HAVE, m.piece());
            case WireMessage.Pieces m -> bytes(BITFIELD, m.bits());
            case WireMessage.AllOrNone m -> kind(m.all() ? HAVE_ALL : HAVE_NONE);
            case WireMessage.Request m -> block(REQUEST, m.block());
            case WireMessage.Cancel m -> block(CANCEL, m.block());
            case WireMessage.Reject m -> block(REJECT, m.block());
            case WireMessage.Data m -> {
                byte[] all = new byte[DATA_HEAD_BYTES + m.length()];
                head(ByteBuffer.wrap(all), new WireMessage.Block(m.piece(), m.begin(), m.length()));
                System.arraycopy(m.bytes(), m.offset(), all, DATA_HEAD_BYTES, m.length());
                yield all;
            }
            case WireMessage.DhtPort m ->
                ByteBuffer.allocate(INT + 3)
                        .putInt(3)
                        .put((byte) PORT)
                        .putShort((short) m.port())
                        .array();
            case WireMessage.Hint m -> numbers(m.allowed() ? ALLOWED_FAST : SUGGEST, m.piece());
            case WireMessage.Extended m -> bytes(EXTENDED, Bytes.concat(Bytes.of((byte) m.kind()), m.body()));
            case WireMessage.Other m -> kind(m.kind());
        };
    }

    /** Writes the {@link #DATA_HEAD_BYTES} that precede a block's data. */
    public static void head(ByteBuffer into, WireMessage.Block block) {
        into.putInt(DATA_HEAD_BYTES - INT + block.length())
                .put((byte) PIECE)
                .putInt(block.piece())
                .putInt(block.begin());
    }

    private static byte[] kind(int kind) {
        return numbers(kind);
    }

    private static byte[] numbers(int kind, int... numbers) {
        ByteBuffer all = ByteBuffer.allocate(INT + 1 + INT * numbers.length)
                .putInt(1 + INT * numbers.length)
                .put((byte) kind);
        for (int number : numbers) {
            all.putInt(number);
        }
        return all.array();
    }

    private static byte[] block(int kind, Block block) {
        return numbers(kind, block.piece(), block.begin(), block.length());
    }

    private static byte[] bytes(int kind, Bytes bytes) {
        return ByteBuffer.allocate(INT + 1 + bytes.length())
                .putInt(1 + bytes.length())
                .put((byte) kind)
                .put(bytes.backingArray())
                .array();
    }

    /**
     * Decodes a message.
     *
     * @param body the type and payload; the message takes ownership of the array
     * @throws IllegalArgumentException if it is too short for its type
     */
    static WireMessage decode(byte[] body) {
        if (body.length == 0) {
            return new WireMessage.KeepAlive();
        }
        ByteBuffer data = ByteBuffer.wrap(body);
        int kind = data.get();
        if (data.remaining() < needs(kind)) {
            throw new IllegalArgumentException("a BitTorrent message of type " + kind + " has an invalid length of "
                    + data.remaining() + " bytes");
        }
        return switch (kind) {
            case CHOKE, UNCHOKE -> new WireMessage.Choke(kind == CHOKE);
            case INTERESTED, NOT_INTERESTED -> new WireMessage.Interest(kind == INTERESTED);
            case HAVE -> new WireMessage.Have(data.getInt());
            case BITFIELD -> new WireMessage.Pieces(Bytes.of(body, 1, body.length - 1));
            case REQUEST -> new WireMessage.Request(block(data));
            case CANCEL -> new WireMessage.Cancel(block(data));
            case REJECT -> new WireMessage.Reject(block(data));
            case PIECE -> new WireMessage.Data(data.getInt(), data.getInt(), body, data.position());
            case PORT -> new WireMessage.DhtPort(data.getShort() & 0xffff);
            case SUGGEST, ALLOWED_FAST -> new WireMessage.Hint(data.getInt(), kind == ALLOWED_FAST);
            case HAVE_ALL, HAVE_NONE -> new WireMessage.AllOrNone(kind == HAVE_ALL);
            case EXTENDED -> new WireMessage.Extended(data.get() & 0xff, Bytes.of(body, 2, body.length - 2));
            default -> new WireMessage.Other(kind & 0xff);
        };
    }

    private static int needs(int kind) {
        return switch (kind) {
            case HAVE, SUGGEST, ALLOWED_FAST -> INT;
            case REQUEST, CANCEL, REJECT -> 3 * INT;
            case PIECE -> 2 * INT;
            case PORT -> 2;
            case EXTENDED -> 1;
            default -> 0;
        };
    }

    private static Block block(ByteBuffer data) {
        return new Block(data.getInt(), data.getInt(), data.getInt());
    }
}
