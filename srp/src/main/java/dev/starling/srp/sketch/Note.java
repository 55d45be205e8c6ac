package dev.starling.srp.sketch;

import dev.starling.core.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of a SYNC that only Starling peers send each other (docs/protocol/srp.md §18): the receiver's token, a kind, and what the kind
 * has. Integers are big-endian.
 */
public sealed interface Note {
    /** In usr3 of a SYNC: its body is a note. */
    Bytes MARK = Bytes.of((byte) 2);

    /** The length of a token. */
    int TOKEN_BYTES = 6;

    /** The most symbols of one note. */
    int SYMBOLS_MAX = 124;

    /** The most names of one note. */
    int NAMES_MAX = 200;

    /**
     * What the sender's cache is like.
     *
     * @param answer whether it answers a probe, and so is not answered with one
     * @param hash the first bytes of the summary's hash
     */
    record Probe(boolean answer, long hash, int packets, Bytes tally) implements Note {}

    /**
     * Some symbols of the cache with this hash.
     *
     * @param from the number of the first one
     * @param end up to which number this and the following notes go
     */
    record Symbols(long salt, long hash, int from, int end, List<Long> symbols) implements Note {}

    /** Asks for further symbols of the cache with this hash; if it has changed, for all up to {@code end}. */
    record More(long salt, long hash, int from, int end) implements Note {}

    /** Asks for the packets of these names. */
    record Want(long salt, List<Long> names) implements Note {}

    /** The receiver is to pass on every new packet to the sender, or no longer. */
    record Feed(boolean on) implements Note {}

    /** The sender does so. */
    record Feeding() implements Note {}

    /** The bytes of this note for the peer that has told this token. */
    default Bytes encode(long token) {
        ByteBuffer out = ByteBuffer.allocate(size());
        put(out, token, TOKEN_BYTES);
        switch (this) {
            case Probe probe -> {
                out.put((byte) (probe.answer() ? 2 : 1)).putLong(probe.hash());
                out.putInt(probe.packets()).put(probe.tally().shared());
            }
            case Symbols some -> {
                out.put((byte) 3).putLong(some.salt()).putLong(some.hash());
                out.putChar((char) some.from()).putChar((char) some.end());
                some.symbols().forEach(out::putLong);
            }
            case More more -> {
                out.put((byte) 4).putLong(more.salt()).putLong(more.hash());
                out.putChar((char) more.from()).putChar((char) more.end());
            }
            case Want want -> {
                out.put((byte) 5).putLong(want.salt());
                want.names().forEach(name -> put(out, name, Sketch.NAME_BYTES));
            }
            case Feed feed -> out.put((byte) (feed.on() ? 6 : 7));
            case Feeding() -> out.put((byte) 8);
        }
        return Bytes.wrap(out.array());
    }

    private int size() {
        int body = switch (this) {
            case Probe unused -> 12 + Tally.BYTES;
            case Symbols some -> 20 + Long.BYTES * some.symbols().size();
            case More unused -> 20;
            case Want want -> 8 + Sketch.NAME_BYTES * want.names().size();
            case Feed unused -> 0;
            case Feeding unused -> 0;
        };
        return TOKEN_BYTES + 1 + body;
    }

    /** The token that a body begins with; 0 for one that is too short. */
    static long tokenOf(Bytes body) {
        return body.length() < TOKEN_BYTES ? 0 : get(ByteBuffer.wrap(body.shared()), TOKEN_BYTES);
    }

    /** Null for a body that is cut short, too long, or of no known kind. Never throws. */
    static @Nullable Note decode(Bytes body) {
        ByteBuffer in = ByteBuffer.wrap(body.shared());
        try {
            get(in, TOKEN_BYTES);
            int kind = in.get();
            Note note = switch (kind) {
                case 1, 2 -> probe(kind == 2, in);
                case 3 -> new Symbols(in.getLong(), in.getLong(), in.getChar(), in.getChar(), rest(in, Long.BYTES));
                case 4 -> new More(in.getLong(), in.getLong(), in.getChar(), in.getChar());
                case 5 -> new Want(in.getLong(), rest(in, Sketch.NAME_BYTES));
                case 6, 7 -> new Feed(kind == 6);
                case 8 -> new Feeding();
                default -> null;
            };
            return in.hasRemaining() ? null : note;
        } catch (BufferUnderflowException cutShort) {
            return null;
        }
    }

    private static @Nullable Probe probe(boolean answer, ByteBuffer in) {
        long hash = in.getLong();
        int packets = in.getInt();
        byte[] tally = new byte[Tally.BYTES];
        in.get(tally);
        return packets < 0 ? null : new Probe(answer, hash, packets, Bytes.wrap(tally));
    }

    private static List<Long> rest(ByteBuffer in, int bytesEach) {
        List<Long> values = new ArrayList<>();
        while (in.hasRemaining()) {
            values.add(get(in, bytesEach));
        }
        return values;
    }

    private static void put(ByteBuffer out, long value, int bytes) {
        for (int i = bytes - 1; i >= 0; i--) {
            out.put((byte) (value >>> (Byte.SIZE * i)));
        }
    }

    private static long get(ByteBuffer in, int bytes) {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = value << Byte.SIZE | (in.get() & 0xff);
        }
        return value;
    }
}
