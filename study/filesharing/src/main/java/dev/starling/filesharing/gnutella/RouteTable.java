package dev.starling.filesharing.gnutella;

import dev.starling.core.Bytes;
import dev.starling.filesharing.gnutella.GnutellaMessage.RoutePatch;
import dev.starling.filesharing.gnutella.GnutellaMessage.RouteReset;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * A table of the Query Routing Protocol (QRP): the set of slots to which the words of a servent's file names hash. The
 * table is sent as a RESET followed by PATCH messages. Both ends use the same hash function, so an ultrapeer can
 * withhold a query from a leaf that cannot match it.
 *
 * <p>A sparse table is stored as a sorted array of slot numbers, because a leaf shares only dozens of words. A dense
 * table is stored as a bit set.
 */
final class RouteTable {
    private static final int MULTIPLIER = 0x4F1BBCDC;
    /** The minimum length of a word that is hashed. Shorter words are not selective enough. */
    private static final int WORD_CHARS_MIN = 3;
    /**
     * The maximum number of trailing characters removed to form prefixes of a word, so that its other inflections also
     * match.
     */
    private static final int CUT_CHARS_MAX = 3;

    /** The maximum number of slots in the sorted array, where each insertion costs a copy. */
    private static final int SPARSE_MAX = 2_048;

    private final int slots;
    private int[] sparse = {};
    private @Nullable BitSet dense;

    RouteTable(int slots) {
        this.slots = slots;
    }

    /** Returns the table for the given words. */
    static RouteTable of(Set<String> words, int slots) {
        RouteTable table = new RouteTable(slots);
        for (String word : words) {
            if (word.length() >= WORD_CHARS_MIN) {
                for (int cut = 0; cut <= CUT_CHARS_MAX && word.length() - cut >= WORD_CHARS_MIN; cut++) {
                    table.set(slot(word.substring(0, word.length() - cut), slots), true);
                }
            } else if (Bytes.utf8(word).length() >= WORD_CHARS_MIN) {
                // A foreign ultrapeer may measure the length of a word in bytes.
                table.set(slot(word, slots), true);
            }
        }
        return table;
    }

    /** Returns the QRP hash of a word for a table of {@code 2^bits} slots. */
    static int hash(String word, int bits) {
        byte[] letters = Bytes.utf8(word).backingArray();
        int x = 0;
        for (int i = 0; i < letters.length; i++) {
            int letter = letters[i] >= 'A' && letters[i] <= 'Z' ? letters[i] + 32 : letters[i] & 0xff;
            x ^= letter << (8 * (i & 3));
        }
        return bits == 0 ? 0 : (x * MULTIPLIER) >>> (Integer.SIZE - bits);
    }

    private static int slot(String word, int slots) {
        return hash(word, Integer.numberOfTrailingZeros(slots));
    }

    boolean has(int slot) {
        return dense == null ? Arrays.binarySearch(sparse, slot) >= 0 : dense.get(slot);
    }

    int count() {
        return dense == null ? sparse.length : dense.cardinality();
    }

    /**
     * Returns whether the table's owner may have a match for a query. Up to two words must all be present; of more
     * words, two thirds must be.
     */
    boolean mayMatch(Set<String> words) {
        int wordCount = 0;
        int hits = 0;
        for (String word : words) {
            if (word.length() >= WORD_CHARS_MIN) {
                wordCount++;
                if (has(slot(word, slots))) {
                    hits++;
                }
            }
        }
        return wordCount < 3 ? hits == wordCount : 3 * hits / wordCount >= 2;
    }

    private int[] present() {
        return dense == null ? sparse : dense.stream().toArray();
    }

    private void set(int slot, boolean present) {
        if (dense != null) {
            dense.set(slot, present);
            return;
        }
        int place = Arrays.binarySearch(sparse, slot);
        if (place >= 0 == present) {
            return;
        }
        if (present && sparse.length >= Math.min(SPARSE_MAX, slots / Integer.SIZE)) {
            BitSet bits = new BitSet(slots);
            for (int one : sparse) {
                bits.set(one);
            }
            bits.set(slot);
            dense = bits;
            sparse = new int[0];
            return;
        }
        int at = present ? -place - 1 : place;
        int[] changed = new int[sparse.length + (present ? 1 : -1)];
        System.arraycopy(sparse, 0, changed, 0, at);
        System.arraycopy(
                sparse, present ? at : at + 1, changed, present ? at + 1 : at, sparse.length - (present ? at : at + 1));
        if (present) {
            changed[at] = slot;
        }
        sparse = changed;
    }

    /** Returns the RESET and PATCH messages that transfer this table. */
    List<GnutellaMessage> messages(Guid guid, GnutellaConfig.RouteTables config) {
        byte[] nibbles = new byte[slots / 2];
        int nibble = (1 - config.infinity()) & 15;
        for (int slot : present()) {
            // The high nibble is the lower slot.
            nibbles[slot / 2] |= (byte) ((slot & 1) == 0 ? nibble << 4 : nibble);
        }
        byte[] data = deflated(nibbles);
        int compressor = data.length < nibbles.length ? 1 : 0;
        byte[] sent = compressor == 1 ? data : nibbles;
        int pieces = Math.ceilDiv(sent.length, config.pieceBytes());
        if (pieces > 255) {
            throw new IllegalArgumentException("a table of " + slots + " slots takes " + pieces + " pieces of "
                    + config.pieceBytes() + " bytes, more than 255; use fewer slots or a larger pieceBytes");
        }
        List<GnutellaMessage> messages = new ArrayList<>();
        messages.add(new RouteReset(guid, 1, 0, slots, config.infinity()));
        for (int i = 0; i < pieces; i++) {
            int from = i * config.pieceBytes();
            Bytes piece = Bytes.of(sent, from, Math.min(config.pieceBytes(), sent.length - from));
            messages.add(new RoutePatch(guid, 1, 0, i + 1, pieces, compressor, 4, piece));
        }
        return List.copyOf(messages);
    }

    private static byte[] deflated(byte[] data) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(data);
            deflater.finish();
            byte[] out = new byte[data.length + 64];
            int length = deflater.deflate(out);
            return deflater.finished() ? Arrays.copyOf(out, length) : data;
        } finally {
            deflater.end();
        }
    }

    /** Assembles a neighbour's table from its RESET and PATCH messages. */
    static final class Assembler {
        private final int slotsMax;
        private @Nullable RouteTable table;
        private boolean complete;
        private int next = 1;
        private int count;
        private int compressor;
        private int bits;
        private ByteArrayOutputStream data = new ByteArrayOutputStream(0);

        /**
         * Creates an assembler without a table.
         *
         * @param slotsMax the largest table size that is accepted from an untrusted peer
         */
        Assembler(int slotsMax) {
            this.slotsMax = slotsMax;
        }

        /** Returns the table, or null until it is complete. */
        @Nullable
        RouteTable table() {
            return complete ? table : null;
        }

        /**
         * Starts a new, empty table.
         *
         * @throws IllegalArgumentException if the table is larger than the limit
         */
        void accept(RouteReset reset) {
            if (reset.slots() > slotsMax) {
                throw new IllegalArgumentException(
                        "a route table of " + reset.slots() + " slots exceeds the limit of " + slotsMax);
            }
            table = new RouteTable((int) reset.slots());
            complete = false;
            expectFirst();
        }

        private void expectFirst() {
            next = 1;
            data = new ByteArrayOutputStream(0);
        }

        /**
         * Adds one part of a patch, and applies the patch after its last part.
         *
         * @throws IllegalArgumentException if the part is out of sequence or malformed
         */
        void accept(RoutePatch patch) {
            RouteTable target = table;
            if (target == null) {
                throw new IllegalArgumentException("a route table patch arrived before any reset");
            }
            if (patch.sequence() != next || patch.sequence() > patch.count()) {
                throw new IllegalArgumentException(
                        "received patch " + patch.sequence() + " of " + patch.count() + ", but expected " + next);
            }
            if (next == 1) {
                count = patch.count();
                compressor = patch.compressor();
                bits = patch.bits();
            }
            boolean alike = patch.count() == count && patch.compressor() == compressor && patch.bits() == bits;
            if (!alike || compressor > 1 || (bits != 8 && bits != 4 && bits != 1)) {
                throw new IllegalArgumentException("patch " + next + " has inconsistent or unsupported parameters: "
                        + patch.count() + " pieces, compressor " + patch.compressor() + " and " + patch.bits()
                        + " bits per slot");
            }
            data.writeBytes(patch.data().backingArray());
            next++;
            int expectedBytes = target.slots * bits / Byte.SIZE;
            if (compressor == 0 && data.size() > expectedBytes) {
                throw new IllegalArgumentException(
                        "a route table patch is longer than the expected " + expectedBytes + " bytes");
            }
            if (next > count) {
                apply(
                        target,
                        compressor == 1 ? inflated(data.toByteArray(), expectedBytes) : data.toByteArray(),
                        expectedBytes);
                complete = true;
                expectFirst();
            }
        }

        private void apply(RouteTable target, byte[] changes, int expectedBytes) {
            if (changes.length != expectedBytes) {
                throw new IllegalArgumentException(
                        "a route table patch has " + changes.length + " bytes instead of " + expectedBytes);
            }
            int perByte = Byte.SIZE / bits;
            for (int i = 0; i < changes.length; i++) {
                for (int part = 0; changes[i] != 0 && part < perByte; part++) {
                    int raw = (changes[i] >> (Byte.SIZE - bits * (part + 1))) & ((1 << bits) - 1);
                    int slot = i * perByte + part;
                    if (raw != 0) {
                        // A 1-bit entry toggles the slot. A wider entry is a signed difference, and a negative one sets
                        // the slot.
                        target.set(slot, bits == 1 ? !target.has(slot) : raw >= 1 << (bits - 1));
                    }
                }
            }
        }

        private static byte[] inflated(byte[] data, int expectedBytes) {
            Inflater inflater = new Inflater();
            try {
                inflater.setInput(data);
                byte[] out = new byte[expectedBytes + 1];
                int length = 0;
                int more = inflater.inflate(out);
                while (more > 0 && length + more < out.length) {
                    length += more;
                    more = inflater.inflate(out, length, out.length - length);
                }
                return Arrays.copyOf(out, length + more);
            } catch (DataFormatException e) {
                throw new IllegalArgumentException("cannot decompress a patch: " + e.getMessage(), e);
            } finally {
                inflater.end();
            }
        }
    }
}
