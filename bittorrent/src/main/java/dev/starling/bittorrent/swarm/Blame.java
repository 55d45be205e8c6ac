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
 * Who has given wrong pieces, by his address: whoever has done so twice is not talked to any more. Once a piece was wrong that several had
 * given, the hash of each block is kept; when such a piece is right at last, it shows whose block was not.
 */
final class Blame {
    private static final int WRONG_MAX = 2;
    private static final int SPOILT_MAX = 100;

    /** @param hash empty while hashes are not kept */
    private record Gift(String giver, Bytes hash) {}

    private final Map<String, Integer> wrong = new HashMap<>();
    /** By piece, and by where the block begins. */
    private final Map<Integer, Map<Integer, Gift>> coming = new HashMap<>();

    private final Map<Integer, Map<Integer, Gift>> spoilt = new LinkedHashMap<>();
    private boolean watchful;

    /** A block that was missing. */
    void came(Partner from, WireMessage.Data data) {
        Bytes hash = watchful
                ? Bytes.wrap(Hashes.sha1(Arrays.copyOfRange(data.bytes(), data.offset(), data.bytes().length)))
                : Bytes.EMPTY;
        coming.computeIfAbsent(data.piece(), unused -> new HashMap<>()).put(data.begin(), new Gift(from.home, hash));
    }

    /** A piece has been checked; returns whether somebody is to blame for something now. */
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

    /** Whether blocks are compared, for which they have to be equally long. */
    boolean isWatchful() {
        return watchful;
    }

    boolean isBanned(Partner partner) {
        return wrong.getOrDefault(partner.home, 0) >= WRONG_MAX;
    }
}
