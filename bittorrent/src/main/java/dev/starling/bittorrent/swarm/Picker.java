package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.Metainfo;
import dev.starling.bittorrent.wire.WireCodec;
import dev.starling.bittorrent.wire.WireMessage.Block;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Which block is asked for next. A piece comes from one peer as long as that goes on, so that who has given a wrong one is known; one that nobody gives any more is gone
 * on with before another is begun, which is the rarest. When everything is asked for, the last blocks are asked of several.
 */
final class Picker {
    static final int NONE = -1;
    static final int BLOCK_BYTES = WireCodec.BLOCK_BYTES;
    /** The first pieces are chosen by luck: what is rare comes slowly, and one needs something to give. */
    private static final int FIRST = 4;

    private final int pieceBytes;
    private final Map<Integer, Integer> shorter;
    private final int lastBytes;
    private final BitSet have;
    private int had;
    private final int[] copies;
    private final Map<Integer, Begun> begun = new LinkedHashMap<>();
    /** Neither here nor begun. */
    private final BitSet missing = new BitSet();
    /** How many of those there are with so many copies; none with no piece. */
    private final TreeMap<Integer, Integer> missingByCopies = new TreeMap<>();
    /** Those that were wrong when several had given them, and are taken from one. */
    private final BitSet fromOne = new BitSet();

    /** Pieces that are neither here nor wanted. */
    private final BitSet skipped = new BitSet();

    private final int skippedCount;
    /** Web seeds get requests before they have answered at all, so several silent ones may hold the same block. */
    private boolean hasWebSeeds;

    Picker(Metainfo torrent, BitSet have) {
        this(torrent, have, new BitSet());
    }

    Picker(Metainfo torrent, BitSet have, BitSet unwanted) {
        skipped.or(unwanted.get(0, torrent.pieces()));
        skipped.andNot(have);
        skippedCount = skipped.cardinality();
        pieceBytes = torrent.pieceBytes();
        shorter = torrent.shorter();
        lastBytes = torrent.lastBytes();
        this.have = (BitSet) have.clone();
        copies = new int[torrent.pieces()];
        missing.set(0, torrent.pieces());
        missing.andNot(have);
        missing.andNot(skipped);
        had = have.cardinality();
        tally(0, missing.cardinality());
    }

    /** A piece of which some was asked for. */
    private static final class Begun {
        final int piece;
        final int[] askers;
        final BitSet came = new BitSet();
        /** Who gives it at present. */
        int giver = NONE;
        /** How many blocks nobody was asked for. */
        int free;

        Begun(int piece, int blocks) {
            this.piece = piece;
            askers = new int[blocks];
            free = blocks;
        }

        boolean isFree(int number) {
            return number < askers.length && askers[number] == 0 && !came.get(number);
        }

        int nextFree() {
            for (int i = 0; i < askers.length; i++) {
                if (isFree(i)) {
                    return i;
                }
            }
            return NONE;
        }
    }

    BitSet have() {
        return have;
    }

    boolean has(int piece) {
        return have.get(piece);
    }

    boolean complete() {
        return had == copies.length;
    }

    /** Returns whether all wanted pieces are here. */
    boolean finished() {
        return had + skippedCount == copies.length;
    }

    boolean needs(int piece) {
        return !have.get(piece) && !skipped.get(piece);
    }

    int pieces() {
        return copies.length;
    }

    int bytesOf(int piece) {
        return shorter.getOrDefault(piece, pieceBytes);
    }

    /** How much of a piece others may ask for: in version 2 some want the zeros behind a file, too. */
    int givenOf(int piece) {
        return piece == copies.length - 1 ? lastBytes : pieceBytes;
    }

    void count(int piece, int change) {
        if (missing.get(piece)) {
            tally(copies[piece], -1);
            tally(copies[piece] + change, 1);
        }
        copies[piece] += change;
    }

    private void tally(int withCopies, int change) {
        missingByCopies.merge(withCopies, change, (before, more) -> before + more == 0 ? null : before + more);
    }

    private void setMissing(int piece, boolean now) {
        if (missing.get(piece) != now) {
            missing.set(piece, now);
            tally(copies[piece], now ? 1 : -1);
        }
    }

    /** What this partner is to give next. */
    Optional<Block> next(Partner partner, RandomGenerator random) {
        return next(partner, 1, random);
    }

    /** The same as one long block, of up to so many that follow each other. */
    Optional<Block> next(Partner partner, int blocksMax, RandomGenerator random) {
        hasWebSeeds |= partner.webSeed;
        Begun chosen = begun.get(partner.giving);
        if (chosen == null || chosen.free == 0 || (fromOne.get(chosen.piece) && chosen.giver != partner.peer)) {
            chosen = choose(partner, random);
        }
        if (chosen == null) {
            return again(partner);
        }
        partner.giving = chosen.piece;
        chosen.giver = partner.peer;
        int first = chosen.nextFree();
        int count = 0;
        while (count < blocksMax && chosen.isFree(first + count)) {
            chosen.askers[first + count++]++;
        }
        chosen.free -= count;
        return Optional.of(block(chosen.piece, first, count));
    }

    private Block block(int piece, int first, int count) {
        int begin = first * BLOCK_BYTES;
        return new Block(piece, begin, Math.min(count * BLOCK_BYTES, bytesOf(piece) - begin));
    }

    private static int first(Block block) {
        return block.begin() / BLOCK_BYTES;
    }

    private static int behind(Block block) {
        return Math.ceilDiv(block.begin() + block.length(), BLOCK_BYTES);
    }

    private @Nullable Begun choose(Partner partner, RandomGenerator random) {
        Begun shared = null;
        for (Begun one : begun.values()) {
            if (one.free > 0 && partner.has.get(one.piece)) {
                if (one.giver == NONE) {
                    return one;
                }
                shared = !fromOne.get(one.piece) && shared == null ? one : shared;
            }
        }
        int piece = partner.webSeed ? following(partner, random) : rarest(partner, random);
        if (piece == NONE) {
            return shared;
        }
        setMissing(piece, false);
        Begun made = new Begun(piece, Math.ceilDiv(bytesOf(piece), BLOCK_BYTES));
        begun.put(piece, made);
        return made;
    }

    /** A web seed gets pieces in order, so that one request covers several. It moves elsewhere when it meets another peer's piece. */
    private int following(Partner partner, RandomGenerator random) {
        int next = missing.nextSetBit(partner.giving + 1);
        boolean usable = next >= 0 && partner.has.get(next) && !begun.containsKey(partner.giving + 1);
        return usable ? next : rarest(partner, random);
    }

    /** Goes round from a place that luck chooses, until it meets one of which none is rarer. */
    private int rarest(Partner partner, RandomGenerator random) {
        // This partner has it, so there is a copy.
        Integer least = missingByCopies.higherKey(0);
        if (least == null) {
            return NONE;
        }
        int enough = had < FIRST ? Integer.MAX_VALUE : least;
        int start = random.nextInt(copies.length);
        int behind = rarest(partner, start, copies.length, enough);
        if (behind != NONE && copies[behind] <= enough) {
            return behind;
        }
        int before = rarest(partner, 0, start, enough);
        return behind == NONE || (before != NONE && copies[before] < copies[behind]) ? before : behind;
    }

    private int rarest(Partner partner, int from, int to, int enough) {
        int chosen = NONE;
        for (int piece = missing.nextSetBit(from); piece >= 0 && piece < to; piece = missing.nextSetBit(piece + 1)) {
            if (partner.has.get(piece) && (chosen == NONE || copies[piece] < copies[chosen])) {
                chosen = piece;
                if (copies[piece] <= enough) {
                    break;
                }
            }
        }
        return chosen;
    }

    /** Everything is asked for: a block that another has not brought yet, one at a time. */
    private Optional<Block> again(Partner partner) {
        if (!partner.asked.isEmpty()) {
            return Optional.empty();
        }
        for (Begun one : begun.values()) {
            if (!partner.has.get(one.piece) || fromOne.get(one.piece)) {
                continue;
            }
            for (int i = 0; i < one.askers.length; i++) {
                if ((one.askers[i] == 1 || (hasWebSeeds && one.askers[i] > 1)) && !one.came.get(i)) {
                    one.askers[i]++;
                    return Optional.of(block(one.piece, i, 1));
                }
            }
        }
        return Optional.empty();
    }

    /** Somebody will not bring a block after all. */
    void release(Block block) {
        Begun one = begun.get(block.piece());
        if (one == null) {
            return;
        }
        for (int number = first(block); number < behind(block); number++) {
            one.askers[number]--;
            one.free += one.isFree(number) ? 1 : 0;
        }
    }

    /** Somebody brings a usual block after all that others may be asked for; whether it is still missing. */
    boolean reclaim(Block block) {
        Begun one = begun.get(block.piece());
        int number = block.begin() / BLOCK_BYTES;
        if (one == null || one.came.get(number)) {
            return false;
        }
        one.free -= one.askers[number] == 0 ? 1 : 0;
        one.askers[number]++;
        return true;
    }

    /** Somebody gives his pieces no more: what he was asked for may reach over several. */
    void leave(Partner partner) {
        for (Begun one : begun.values()) {
            if (one.giver == partner.peer) {
                one.giver = NONE;
            }
        }
        partner.giving = NONE;
    }

    /** What became of a block that came. */
    enum Arrival {
        /** It was here already. */
        KNOWN,
        NEW,
        /** Others were asked for it, too. */
        NEW_ASKED_OF_MORE,
    }

    /** A long block has to be new as a whole: who is asked for one is let off when a part of it comes from another. */
    Arrival came(Block block) {
        Begun one = begun.get(block.piece());
        if (one == null || one.came.get(first(block))) {
            return Arrival.KNOWN;
        }
        int behind = behind(block);
        one.came.set(first(block), behind);
        int others = 0;
        for (int number = first(block); number < behind; number++) {
            others += --one.askers[number];
        }
        return others > 0 ? Arrival.NEW_ASKED_OF_MORE : Arrival.NEW;
    }

    /** Whether all of a piece has come. */
    boolean whole(int piece) {
        Begun one = begun.get(piece);
        return one != null && one.came.cardinality() == one.askers.length;
    }

    void right(int piece) {
        begun.remove(piece);
        had += have.get(piece) ? 0 : 1;
        have.set(piece);
    }

    /** Forgets what came of a piece; whether anything had. */
    boolean wrong(int piece) {
        Begun one = begun.remove(piece);
        setMissing(piece, true);
        fromOne.set(piece);
        return one != null;
    }
}
