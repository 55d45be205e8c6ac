package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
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
final class Blame {
    private static final int WRONG_MAX = 2;
    private static final int SPOILT_MAX = 100;

    /**
     * The sender of a block.
     *
     * @param hash the block's hash, or empty while hashes are not recorded
     */
    private record Gift(String giver, Bytes hash) {}

    private final Map<String, Integer> wrong = new HashMap<>();
    /** The senders of the received blocks, by piece and offset. */
    private final Map<Integer, Map<Integer, Gift>> coming = new HashMap<>();

    private final Map<Integer, Map<Integer, Gift>> spoilt = new LinkedHashMap<>();
    private boolean watchful;

    /** Records the sender of a new block. */
    void came(Partner from, WireMessage.Data data) {
        Bytes hash = watchful
                ? Bytes.wrap(Hashes.sha1(Arrays.copyOfRange(data.bytes(), data.offset(), data.bytes().length)))
                : Bytes.EMPTY;
        coming.computeIfAbsent(data.piece(), unused -> new HashMap<>()).put(data.begin(), new Gift(from.home, hash));
    }

    /** Handles a piece's verification, and returns whether a peer was found at fault. */
    boolean checked(int piece, boolean right) {
        Map<Integer, Gift> blocks = coming.remove(piece);
        Set<String> guilty = blocks == null ? Set.of() : right ? differing(piece, blocks) : alone(piece, blocks);
        guilty.forEach(giver -> wrong.merge(giver, 1, Integer::sum));
        return !guilty.isEmpty();
    }

    private Set<String> alone(int piece, Map<Integer, Gift> blocks) {
        Set<String> givers = blocks.values().stream().map(Gift::giver).collect(Collectors.toSet());
        if (givers.size() == 1) {
            return givers;
        }
        watchful = true;
        if (spoilt.size() >= SPOILT_MAX) {
            spoilt.remove(spoilt.keySet().iterator().next());
        }
        spoilt.put(piece, blocks);
        return Set.of();
    }

    private Set<String> differing(int piece, Map<Integer, Gift> right) {
        Map<Integer, Gift> before = spoilt.remove(piece);
        Set<String> guilty = new HashSet<>();
        if (before != null) {
            before.forEach((begin, gift) -> {
                Bytes due = right.getOrDefault(begin, gift).hash();
                if (!gift.hash().isEmpty() && !gift.hash().equals(due)) {
                    guilty.add(gift.giver());
                }
            });
        }
        return guilty;
    }

    /** Tests whether block hashes are being compared, which requires blocks of the standard size. */
    boolean isWatchful() {
        return watchful;
    }

    boolean isBanned(Partner partner) {
        return wrong.getOrDefault(partner.home, 0) >= WRONG_MAX;
    }
}
