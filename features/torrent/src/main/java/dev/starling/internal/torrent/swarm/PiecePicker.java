package dev.starling.internal.torrent.swarm;

import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireCodec;
import dev.starling.internal.torrent.wire.WireMessage.Block;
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
final class PiecePicker {
    static final int NONE = -1;
    static final int BLOCK_BYTES = WireCodec.BLOCK_BYTES;
    /**
     * The number of initial pieces that are chosen at random. Rare pieces download slowly, and a new peer needs
     * something to upload.
     */
    private static final int RANDOM_FIRST_PIECES = 4;

    private final int pieceBytes;
    private final Map<Integer, Integer> shorter;
    private final int lastBytes;
    private final BitSet have;
    private int had;
    private final int[] availability;
    private final Map<Integer, PartialPiece> partial = new LinkedHashMap<>();
    /** The pieces that are neither present nor started. */
    private final BitSet missing = new BitSet();
    /** The number of missing pieces for each availability. Zero counts are removed. */
    private final TreeMap<Integer, Integer> missingByCopies = new TreeMap<>();
    /** The pieces that failed verification with several senders, and must now come from a single peer. */
    private final BitSet singleSource = new BitSet();

    /** The pieces that are neither present nor wanted. */
    private final BitSet skipped = new BitSet();

    private final int skippedCount;
    /** Web seeds get requests before they have answered at all, so several silent ones may hold the same block. */
    private boolean hasWebSeeds;

    PiecePicker(Metainfo torrent, BitSet have) {
        this(torrent, have, new BitSet());
    }

    PiecePicker(Metainfo torrent, BitSet have, BitSet unwanted) {
        skipped.or(unwanted.get(0, torrent.pieces()));
        skipped.andNot(have);
        skippedCount = skipped.cardinality();
        pieceBytes = torrent.pieceBytes();
        shorter = torrent.shorter();
        lastBytes = torrent.lastBytes();
        this.have = (BitSet) have.clone();
        availability = new int[torrent.pieces()];
        missing.set(0, torrent.pieces());
        missing.andNot(have);
        missing.andNot(skipped);
        had = have.cardinality();
        tally(0, missing.cardinality());
    }

    /** A piece of which some blocks have been requested. */
    private static final class PartialPiece {
        final int piece;
        final int[] requests;
        final BitSet came = new BitSet();
        /** The peer from which the piece is being downloaded. */
        int source = NONE;
        /** The number of blocks that have not been requested. */
        int free;

        PartialPiece(int piece, int blocks) {
            this.piece = piece;
            requests = new int[blocks];
            free = blocks;
        }

        boolean isFree(int number) {
            return number < requests.length && requests[number] == 0 && !came.get(number);
        }

        int nextFree() {
            for (int i = 0; i < requests.length; i++) {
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
        return had == availability.length;
    }

    /** Tests whether all wanted pieces are present. */
    boolean finished() {
        return had + skippedCount == availability.length;
    }

    boolean needs(int piece) {
        return !have.get(piece) && !skipped.get(piece);
    }

    int pieces() {
        return availability.length;
    }

    int bytesOf(int piece) {
        return shorter.getOrDefault(piece, pieceBytes);
    }

    /**
     * Returns the length up to which a piece may be requested. In version 2, some clients also request the padding
     * after a file.
     */
    int requestableBytesOf(int piece) {
        return piece == availability.length - 1 ? lastBytes : pieceBytes;
    }

    void count(int piece, int change) {
        if (missing.get(piece)) {
            tally(availability[piece], -1);
            tally(availability[piece] + change, 1);
        }
        availability[piece] += change;
    }

    private void tally(int withCopies, int change) {
        missingByCopies.merge(withCopies, change, (before, more) -> before + more == 0 ? null : before + more);
    }

    private void setMissing(int piece, boolean now) {
        if (missing.get(piece) != now) {
            missing.set(piece, now);
            tally(availability[piece], now ? 1 : -1);
        }
    }

    /** Returns the next block to request from a peer. */
    Optional<Block> next(SwarmPeer partner, RandomGenerator random) {
        return next(partner, 1, random);
    }

    /** Returns the next request, which combines up to {@code blocksMax} consecutive blocks. */
    Optional<Block> next(SwarmPeer partner, int blocksMax, RandomGenerator random) {
        hasWebSeeds |= partner.webSeed;
        PartialPiece chosen = partial.get(partner.currentPiece);
        if (chosen == null || chosen.free == 0 || (singleSource.get(chosen.piece) && chosen.source != partner.peer)) {
            chosen = choose(partner, random);
        }
        if (chosen == null) {
            return endgame(partner);
        }
        partner.currentPiece = chosen.piece;
        chosen.source = partner.peer;
        int first = chosen.nextFree();
        int count = 0;
        while (count < blocksMax && chosen.isFree(first + count)) {
            chosen.requests[first + count++]++;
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

    private static int endIndex(Block block) {
        return Math.ceilDiv(block.begin() + block.length(), BLOCK_BYTES);
    }

    private @Nullable PartialPiece choose(SwarmPeer partner, RandomGenerator random) {
        PartialPiece shared = null;
        for (PartialPiece one : partial.values()) {
            if (one.free > 0 && partner.has.get(one.piece)) {
                if (one.source == NONE) {
                    return one;
                }
                shared = !singleSource.get(one.piece) && shared == null ? one : shared;
            }
        }
        int piece = partner.webSeed ? following(partner, random) : rarest(partner, random);
        if (piece == NONE) {
            return shared;
        }
        setMissing(piece, false);
        PartialPiece made = new PartialPiece(piece, Math.ceilDiv(bytesOf(piece), BLOCK_BYTES));
        partial.put(piece, made);
        return made;
    }

    /**
     * Returns the next piece for a web seed. It gets pieces in order, so that one HTTP request covers several, and
     * moves elsewhere when it meets another peer's piece.
     */
    private int following(SwarmPeer partner, RandomGenerator random) {
        int next = missing.nextSetBit(partner.currentPiece + 1);
        boolean usable = next >= 0 && partner.has.get(next) && !partial.containsKey(partner.currentPiece + 1);
        return usable ? next : rarest(partner, random);
    }

    /**
     * Returns the peer's rarest missing piece. The search starts at a random index and stops at a piece with the lowest
     * availability.
     */
    private int rarest(SwarmPeer partner, RandomGenerator random) {
        // The peer has the piece, so its availability is at least one.
        Integer least = missingByCopies.higherKey(0);
        if (least == null) {
            return NONE;
        }
        int enough = had < RANDOM_FIRST_PIECES ? Integer.MAX_VALUE : least;
        int start = random.nextInt(availability.length);
        int behind = rarest(partner, start, availability.length, enough);
        if (behind != NONE && availability[behind] <= enough) {
            return behind;
        }
        int before = rarest(partner, 0, start, enough);
        return behind == NONE || (before != NONE && availability[before] < availability[behind]) ? before : behind;
    }

    private int rarest(SwarmPeer partner, int from, int to, int enough) {
        int chosen = NONE;
        for (int piece = missing.nextSetBit(from); piece >= 0 && piece < to; piece = missing.nextSetBit(piece + 1)) {
            if (partner.has.get(piece) && (chosen == NONE || availability[piece] < availability[chosen])) {
                chosen = piece;
                if (availability[piece] <= enough) {
                    break;
                }
            }
        }
        return chosen;
    }

    /** Returns an endgame request: one block at a time that another peer has not delivered yet. */
    private Optional<Block> endgame(SwarmPeer partner) {
        if (!partner.window.requested.isEmpty()) {
            return Optional.empty();
        }
        for (PartialPiece one : partial.values()) {
            if (!partner.has.get(one.piece) || singleSource.get(one.piece)) {
                continue;
            }
            for (int i = 0; i < one.requests.length; i++) {
                if ((one.requests[i] == 1 || (hasWebSeeds && one.requests[i] > 1)) && !one.came.get(i)) {
                    one.requests[i]++;
                    return Optional.of(block(one.piece, i, 1));
                }
            }
        }
        return Optional.empty();
    }

    /** Releases a block whose request was cancelled or rejected. */
    void release(Block block) {
        PartialPiece one = partial.get(block.piece());
        if (one == null) {
            return;
        }
        for (int number = first(block); number < endIndex(block); number++) {
            one.requests[number]--;
            one.free += one.isFree(number) ? 1 : 0;
        }
    }

    /** Claims a released standard block that has arrived after all. Returns whether it is still missing. */
    boolean reclaim(Block block) {
        PartialPiece one = partial.get(block.piece());
        int number = block.begin() / BLOCK_BYTES;
        if (one == null || one.came.get(number)) {
            return false;
        }
        one.free -= one.requests[number] == 0 ? 1 : 0;
        one.requests[number]++;
        return true;
    }

    /** Releases all pieces that are being downloaded from a peer. */
    void leave(SwarmPeer partner) {
        for (PartialPiece one : partial.values()) {
            if (one.source == partner.peer) {
                one.source = NONE;
            }
        }
        partner.currentPiece = NONE;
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
    Arrival onBlock(Block block) {
        PartialPiece one = partial.get(block.piece());
        if (one == null || one.came.get(first(block))) {
            return Arrival.KNOWN;
        }
        int behind = endIndex(block);
        one.came.set(first(block), behind);
        int others = 0;
        for (int number = first(block); number < behind; number++) {
            others += --one.requests[number];
        }
        return others > 0 ? Arrival.NEW_ASKED_OF_MORE : Arrival.NEW;
    }

    /** Tests whether all blocks of a piece have arrived. */
    boolean isFullyReceived(int piece) {
        PartialPiece one = partial.get(piece);
        return one != null && one.came.cardinality() == one.requests.length;
    }

    void markVerified(int piece) {
        partial.remove(piece);
        had += have.get(piece) ? 0 : 1;
        have.set(piece);
    }

    /** Discards a corrupt piece, and returns whether it had been started. */
    boolean markCorrupt(int piece) {
        PartialPiece one = partial.remove(piece);
        setMissing(piece, true);
        singleSource.set(piece);
        return one != null;
    }
}
