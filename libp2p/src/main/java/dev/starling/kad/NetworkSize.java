package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadPeer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalDouble;
import java.util.random.RandomGenerator;

/**
 * How many members the network has, estimated from how close the closest are to keys that nobody has chosen; and whether more live around
 * some key than can be, as do those who want to be asked for it (attack notes, 8.6).
 */
final class NetworkSize {
    private static final int REMEMBERED = 16;
    /** Where so small a share of the distance holds all that are wanted, chance has less than 1 in 1,000 to do with it. */
    private static final double CROWDED = 0.4;
    /** To find a key near another takes as many tries as there are places of that size. */
    private static final int BITS_MAX = 15;

    private static final byte[] SHA2_256 = {0x12, 0x20};
    private static final int DIGEST_BYTES = 32;

    private final int closest;
    private final Deque<Double> estimates = new ArrayDeque<>();
    /** The middle one of them. */
    private OptionalDouble peers = OptionalDouble.empty();

    NetworkSize(int closest) {
        this.closest = closest;
    }

    /** These were found closest to a key that nobody could foresee. */
    void seen(KadKey target, List<KadPeer> found) {
        if (found.size() < closest) {
            add(found.size());
            return;
        }
        // The i-th of n is expected at i/(n+1): the line through the origin that fits best.
        double squares = 0;
        double products = 0;
        for (int i = 0; i < found.size(); i++) {
            squares += (i + 1.0) * (i + 1);
            products += (i + 1) * target.distance(found.get(i).key());
        }
        add(squares / products - 1);
    }

    private void add(double estimate) {
        estimates.addLast(estimate);
        if (estimates.size() > REMEMBERED) {
            estimates.removeFirst();
        }
        peers = middle();
    }

    /** So many are known by now: what was estimated while there were far fewer holds no longer. */
    void known(int members) {
        if (estimates.removeIf(estimate -> estimate * 2 < members)) {
            peers = middle();
        }
    }

    /** The middle one of the last estimates; empty before there is one. */
    OptionalDouble peers() {
        return peers;
    }

    private OptionalDouble middle() {
        return estimates.stream()
                .mapToDouble(Double::doubleValue)
                .sorted()
                .skip(estimates.size() / 2)
                .findFirst();
    }

    /** Whether the closest that were found are closer than chance would have them. */
    boolean isCrowded(KadKey target, List<KadPeer> found) {
        OptionalDouble peers = peers();
        return found.size() >= closest
                && peers.isPresent()
                && peers.getAsDouble() > 2 * closest
                && target.distance(found.getLast().key()) * peers.getAsDouble() < CROWDED * closest;
    }

    /** How many leading bits those have in common with a key among whom as many as are wanted live by chance. */
    int regionBits() {
        double share = peers().orElse(0) / closest;
        return share < 2 ? 0 : Math.min(BITS_MAX - 2, Math.getExponent(share));
    }

    /** The id of a peer that there need not be, whose key has so many leading bits in common with another and no more. */
    static Bytes idNear(KadKey key, int bits, RandomGenerator random) {
        int wanted = Math.min(bits, BITS_MAX);
        byte[] id = new byte[SHA2_256.length + DIGEST_BYTES];
        random.nextBytes(id);
        System.arraycopy(SHA2_256, 0, id, 0, SHA2_256.length);
        Hashes.Repeated hashes = new Hashes.Repeated();
        while (KadKey.ofHash(hashes.sha256(id)).commonBits(key) != wanted) {
            int at = SHA2_256.length;
            while (++id[at] == 0) {
                at++;
            }
        }
        return Bytes.wrap(id);
    }
}
