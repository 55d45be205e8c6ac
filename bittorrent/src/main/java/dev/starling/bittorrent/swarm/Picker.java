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
 * Selects the next block to request. A piece is downloaded from one peer where possible, so that corruption can be
 * attributed. Abandoned partial pieces are completed first, then the rarest piece is started. In the endgame, the last
 * blocks are requested from several peers.
 */
final class Picker {
    static final int NONE = -1;
    static final int BLOCK_BYTES = WireCodec.BLOCK_BYTES;
    /**
     * The number of initial pieces that are chosen at random. Rare pieces download slowly, and a new peer needs
     * something to upload.
     */
    private static final int FIRST = 4;

    private final int pieceBytes;
    private final Map<Integer, Integer> shorter;
    private final int lastBytes;
    private final BitSet have;
    private int had;
    private final int[] copies;
    private final Map<Integer, Begun> begun = new LinkedHashMap<>();
    /** The pieces that are neither present nor started. */
    private final BitSet missing = new BitSet();
    /** The number of missing pieces for each availability. Zero counts are removed. */
    private final TreeMap<Integer, Integer> missingByCopies = new TreeMap<>();
    /** The pieces that failed verification with several senders, and must now come from a single peer. */
    private final BitSet fromOne = new BitSet();

    /** The pieces that are neither present nor wanted. */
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

    /** A piece of which some blocks have been requested. */
    private static final class Begun {
        final int piece;
        final int[] askers;
        final BitSet came = new BitSet();
        /** The peer from which the piece is being downloaded. */
        int giver = NONE;
        /** The number of blocks that have not been requested. */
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

    /** Tests whether all wanted pieces are present. */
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

    /**
     * Returns the length up to which a piece may be requested. In version 2, some clients also request the padding
     * after a file.
     */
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

    /** Returns the next block to request from a peer. */
    Optional<Block> next(Partner partner, RandomGenerator random) {
        return next(partner, 1, random);
    }

    /** Returns the next request, which combines up to {@code blocksMax} consecutive blocks. */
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

    /**
     * Returns the next piece for a web seed. It gets pieces in order, so that one HTTP request covers several, and
     * moves elsewhere when it meets another peer's piece.
     */
    private int following(Partner partner, RandomGenerator random) {
        int next = missing.nextSetBit(partner.giving + 1);
        boolean usable = next >= 0 && partner.has.get(next) && !begun.containsKey(partner.giving + 1);
        return usable ? next : rarest(partner, random);
    }

    /**
     * Returns the peer's rarest missing piece. The search starts at a random index and stops at a piece with the lowest
     * availability.
     */
    private int rarest(Partner partner, RandomGenerator random) {
        // The peer has the piece, so its availability is at least one.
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

    /** Returns an endgame request: one block at a time that another peer has not delivered yet. */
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

    /** Releases a block whose request was cancelled or rejected. */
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

    /** Claims a released standard block that has arrived after all. Returns whether it is still missing. */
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

    /** Releases all pieces that are being downloaded from a peer. */
    void leave(Partner partner) {
        for (Begun one : begun.values()) {
            if (one.giver == partner.peer) {
                one.giver = NONE;
            }
        }
        partner.giving = NONE;
    }

    /** The classification of a received block. */
    enum Arrival {
        /** The block was already present. */
        KNOWN,
        NEW,
        /** The block is new, and was also requested from other peers. */
        NEW_ASKED_OF_MORE,
    }

    /**
     * Records a received block. A long block is always entirely new, because its request is cancelled when any part
     * arrives from another peer.
     */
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

    /** Tests whether all blocks of a piece have arrived. */
    boolean whole(int piece) {
        Begun one = begun.get(piece);
        return one != null && one.came.cardinality() == one.askers.length;
    }

    void right(int piece) {
        begun.remove(piece);
        had += have.get(piece) ? 0 : 1;
        have.set(piece);
    }

    /** Discards a corrupt piece, and returns whether it had been started. */
    boolean wrong(int piece) {
        Begun one = begun.remove(piece);
        setMissing(piece, true);
        fromOne.set(piece);
        return one != null;
    }
}
