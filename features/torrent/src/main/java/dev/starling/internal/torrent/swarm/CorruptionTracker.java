package dev.starling.internal.torrent.swarm;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.wire.WireMessage;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Attributes corrupt pieces to peers, by IP address, and bans a peer after two. If a corrupt piece came from several
 * peers, block hashes are recorded from then on; when the piece later verifies, they show whose block was wrong.
 */
final class CorruptionTracker {
    private static final int WRONG_MAX = 2;
    private static final int CORRUPT_PIECES_MAX = 100;

    /**
     * The sender of a block.
     *
     * @param hash the block's hash, or empty while hashes are not recorded
     */
    private record BlockSource(String sender, Bytes hash) {}

    private final Map<String, Integer> wrong = new HashMap<>();
    /** The senders of the received blocks, by piece and offset. */
    private final Map<Integer, Map<Integer, BlockSource>> coming = new HashMap<>();

    private final Map<Integer, Map<Integer, BlockSource>> corrupt = new LinkedHashMap<>();
    private boolean hashingBlocks;

    /** Records the sender of a new block. */
    void recordBlock(SwarmPeer from, WireMessage.Data data) {
        Bytes hash = hashingBlocks
                ? Bytes.wrap(Hashes.sha1(Arrays.copyOfRange(data.bytes(), data.offset(), data.bytes().length)))
                : Bytes.EMPTY;
        coming.computeIfAbsent(data.piece(), unused -> new HashMap<>())
                .put(data.begin(), new BlockSource(from.addressKey, hash));
    }

    /** Handles a piece's verification, and returns whether a peer was found at fault. */
    boolean checked(int piece, boolean right) {
        Map<Integer, BlockSource> blocks = coming.remove(piece);
        Set<String> guilty = blocks == null ? Set.of() : right ? differing(piece, blocks) : alone(piece, blocks);
        guilty.forEach(sender -> wrong.merge(sender, 1, Integer::sum));
        return !guilty.isEmpty();
    }

    private Set<String> alone(int piece, Map<Integer, BlockSource> blocks) {
        Set<String> senders = blocks.values().stream().map(BlockSource::sender).collect(Collectors.toSet());
        if (senders.size() == 1) {
            return senders;
        }
        hashingBlocks = true;
        if (corrupt.size() >= CORRUPT_PIECES_MAX) {
            corrupt.remove(corrupt.keySet().iterator().next());
        }
        corrupt.put(piece, blocks);
        return Set.of();
    }

    private Set<String> differing(int piece, Map<Integer, BlockSource> right) {
        Map<Integer, BlockSource> before = corrupt.remove(piece);
        Set<String> guilty = new HashSet<>();
        if (before != null) {
            before.forEach((begin, source) -> {
                Bytes due = right.getOrDefault(begin, source).hash();
                if (!source.hash().isEmpty() && !source.hash().equals(due)) {
                    guilty.add(source.sender());
                }
            });
        }
        return guilty;
    }

    /** Tests whether block hashes are being compared, which requires blocks of the standard size. */
    boolean isHashingBlocks() {
        return hashingBlocks;
    }

    boolean isBanned(SwarmPeer partner) {
        return wrong.getOrDefault(partner.addressKey, 0) >= WRONG_MAX;
    }
}
