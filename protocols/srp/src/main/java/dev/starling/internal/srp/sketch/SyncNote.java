package dev.starling.internal.srp.sketch;

import dev.starling.core.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A note: the body of a SYNC packet that only Starling peers exchange (docs/protocol/srp.md §18). It consists of the
 * token that the receiver issued, a kind, and the fields of that kind. Integers are big-endian.
 */
public sealed interface SyncNote {
    /** In usr3 of a SYNC, marks its body as a note. */
    Bytes MARK = Bytes.of((byte) 2);

    /** The length of a token in bytes. */
    int TOKEN_BYTES = 6;

    /** The maximum number of symbols in one note. */
    int SYMBOLS_MAX = 124;

    /** The maximum number of short ids in one note. */
    int SHORT_IDS_MAX = 200;

    /** The maximum number of group tags in one note. */
    int TAGS_MAX = 120;

    /** The length of a peer id in bytes. */
    int PEER_ID_BYTES = 32;

    /**
     * A description of the sender's cache.
     *
     * @param answer whether it responds to a probe and therefore must not be answered with another
     * @param hash the first bytes of the cache's summary hash
     */
    record Probe(boolean answer, long hash, int packets, Bytes tally) implements SyncNote {}

    /**
     * A range of the sketch symbols of the cache with this hash.
     *
     * @param from the index of the first symbol in this note
     * @param end the end index of the batch that this and the following notes carry
     */
    record Symbols(long salt, long hash, int from, int end, List<Long> symbols) implements SyncNote {}

    /**
     * A request for more symbols of the cache with this hash, or for all up to {@code end} if the cache has changed.
     */
    record MoreSymbols(long salt, long hash, int from, int end) implements SyncNote {}

    /** A request for the packets with these short ids. */
    record Want(long salt, List<Long> shortIds) implements SyncNote {}

    /** Asks the receiver to start or stop forwarding every new packet to the sender. */
    record FeedRequest(boolean on) implements SyncNote {}

    /** Confirms that the sender forwards every new packet to the receiver. */
    record FeedConfirmation() implements SyncNote {}

    /**
     * A request for a page of the group list of the receiver, or of a peer that is connected to it (§22).
     *
     * @param digest the digest of the list that the sender holds, or 0
     * @param from the lowest tag that is wanted
     */
    record GroupsRequest(Bytes peerId, long digest, long from) implements SyncNote {}

    /**
     * A page of a peer's group list, with the digest of the whole list.
     *
     * @param tags the tags from {@code from} on, in ascending order
     * @param last whether the list has no higher tags
     */
    record Groups(Bytes peerId, long digest, long from, boolean last, List<Long> tags) implements SyncNote {
        /** Returns whether this page only confirms the digest in the request. */
        public boolean isUnchanged() {
            return !last && tags.isEmpty();
        }
    }

    /** Encodes this note for the peer that issued the token. */
    default Bytes encode(long token) {
        ByteBuffer out = ByteBuffer.allocate(size());
        put(out, token, TOKEN_BYTES);
        switch (this) {
            case Probe probe -> {
                out.put((byte) (probe.answer() ? 2 : 1)).putLong(probe.hash());
                out.putInt(probe.packets()).put(probe.tally().backingArray());
            }
            case Symbols some -> {
                out.put((byte) 3).putLong(some.salt()).putLong(some.hash());
                out.putChar((char) some.from()).putChar((char) some.end());
                some.symbols().forEach(out::putLong);
            }
            case MoreSymbols more -> {
                out.put((byte) 4).putLong(more.salt()).putLong(more.hash());
                out.putChar((char) more.from()).putChar((char) more.end());
            }
            case Want want -> {
                out.put((byte) 5).putLong(want.salt());
                want.shortIds().forEach(name -> put(out, name, IbltSketch.SHORT_ID_BYTES));
            }
            case FeedRequest feed -> out.put((byte) (feed.on() ? 6 : 7));
            case FeedConfirmation() -> out.put((byte) 8);
            case GroupsRequest(Bytes peerId, long digest, long from) ->
                out.put((byte) 9).put(peerId.backingArray()).putLong(digest).putLong(from);
            case Groups page -> {
                out.put((byte) (page.last() ? 11 : 10)).put(page.peerId().backingArray());
                out.putLong(page.digest()).putLong(page.from());
                page.tags().forEach(out::putLong);
            }
        }
        return Bytes.wrap(out.array());
    }

    private int size() {
        int body = switch (this) {
            case Probe unused -> 12 + DifferenceEstimator.BYTES;
            case Symbols some -> 20 + Long.BYTES * some.symbols().size();
            case MoreSymbols unused -> 20;
            case Want want -> 8 + IbltSketch.SHORT_ID_BYTES * want.shortIds().size();
            case FeedRequest unused -> 0;
            case FeedConfirmation unused -> 0;
            case GroupsRequest unused -> PEER_ID_BYTES + 16;
            case Groups page -> PEER_ID_BYTES + 16 + Long.BYTES * page.tags().size();
        };
        return TOKEN_BYTES + 1 + body;
    }

    /** Returns the token at the start of a body, or 0 if the body is too short. */
    static long tokenOf(Bytes body) {
        return body.length() < TOKEN_BYTES ? 0 : get(ByteBuffer.wrap(body.backingArray()), TOKEN_BYTES);
    }

    /** Decodes a note. Returns null if the body is truncated, too long or of an unknown kind. It never throws. */
    static @Nullable SyncNote decode(Bytes body) {
        ByteBuffer in = ByteBuffer.wrap(body.backingArray());
        try {
            get(in, TOKEN_BYTES);
            int kind = in.get();
            SyncNote note = switch (kind) {
                case 1, 2 -> probe(kind == 2, in);
                case 3 -> new Symbols(in.getLong(), in.getLong(), in.getChar(), in.getChar(), rest(in, Long.BYTES));
                case 4 -> new MoreSymbols(in.getLong(), in.getLong(), in.getChar(), in.getChar());
                case 5 -> new Want(in.getLong(), rest(in, IbltSketch.SHORT_ID_BYTES));
                case 6, 7 -> new FeedRequest(kind == 6);
                case 8 -> new FeedConfirmation();
                case 9 -> new GroupsRequest(peerId(in), in.getLong(), in.getLong());
                case 10, 11 -> groups(kind == 11, in);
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
        byte[] tally = new byte[DifferenceEstimator.BYTES];
        in.get(tally);
        return packets < 0 ? null : new Probe(answer, hash, packets, Bytes.wrap(tally));
    }

    private static @Nullable Groups groups(boolean last, ByteBuffer in) {
        Groups page = new Groups(peerId(in), in.getLong(), in.getLong(), last, rest(in, Long.BYTES));
        long lowest = page.from();
        for (long tag : page.tags()) {
            if (tag < lowest) {
                return null;
            }
            lowest = tag;
        }
        return page;
    }

    private static Bytes peerId(ByteBuffer in) {
        byte[] id = new byte[PEER_ID_BYTES];
        in.get(id);
        return Bytes.wrap(id);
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
