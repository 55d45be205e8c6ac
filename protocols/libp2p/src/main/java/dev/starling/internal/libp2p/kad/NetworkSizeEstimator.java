package dev.starling.internal.libp2p.kad;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.util.Statistics;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalDouble;
import java.util.random.RandomGenerator;

/**
 * Estimates the number of DHT nodes from the distances of the closest peers to random keys. It also detects keys that
 * have implausibly many close peers, which indicates a Sybil attack on that key.
 */
final class NetworkSizeEstimator {
    private static final int ESTIMATES_MAX = 16;
    /**
     * The threshold for a crowded key, as a fraction of the expected distance of the k closest peers. The probability
     * of a smaller distance in an honest network is below 1 in 1,000.
     */
    private static final double CROWDED = 0.4;
    /**
     * The maximum prefix length for generated keys. Finding a key that shares n bits with another takes about 2^n
     * hashes.
     */
    private static final int BITS_MAX = 15;

    private static final byte[] SHA2_256 = {0x12, 0x20};
    private static final int DIGEST_BYTES = 32;

    private final int closest;
    private final Deque<Double> estimates = new ArrayDeque<>();
    /** The median of the estimates. */
    private OptionalDouble peers = OptionalDouble.empty();

    NetworkSizeEstimator(int closest) {
        this.closest = closest;
    }

    /** Adds an estimate from the peers that were found closest to an unpredictable key. */
    void addSample(KadKey target, List<KadPeer> found) {
        if (found.size() < closest) {
            add(found.size());
            return;
        }
        // The i-th of n peers is expected at distance i/(n+1), so this is a least-squares fit of a line through the
        // origin.
        double squares = 0;
        double products = 0;
        for (int i = 0; i < found.size(); i++) {
            squares += (i + 1.0) * (i + 1);
            products += (i + 1) * target.distance(KadKey.ofPeer(found.get(i)));
        }
        add(squares / products - 1);
    }

    private void add(double estimate) {
        estimates.addLast(estimate);
        if (estimates.size() > ESTIMATES_MAX) {
            estimates.removeFirst();
        }
        peers = median();
    }

    /** Discards the estimates that are below half the number of peers now known, because they are outdated. */
    void discardOutdated(int knownPeers) {
        if (estimates.removeIf(estimate -> estimate * 2 < knownPeers)) {
            peers = median();
        }
    }

    /** Returns the median of the recent estimates, or empty if there is no estimate yet. */
    OptionalDouble estimate() {
        return peers;
    }

    private OptionalDouble median() {
        return estimates.isEmpty() ? OptionalDouble.empty() : OptionalDouble.of(Statistics.median(estimates, n -> n));
    }

    /** Returns whether the peers found are closer to the key than is plausible for the estimated network size. */
    boolean isCrowded(KadKey target, List<KadPeer> found) {
        OptionalDouble peers = estimate();
        return found.size() >= closest
                && peers.isPresent()
                && peers.getAsDouble() > 2 * closest
                && target.distance(KadKey.ofPeer(found.getLast())) * peers.getAsDouble() < CROWDED * closest;
    }

    /** Returns the prefix length of the region around a key that is expected to contain k honest peers. */
    int regionBits() {
        double share = estimate().orElse(0) / closest;
        return share < 2 ? 0 : Math.min(BITS_MAX - 2, Math.getExponent(share));
    }

    /**
     * Generates a synthetic peer id whose key shares exactly {@code bits} leading bits with {@code key}, up to
     * {@link #BITS_MAX}.
     */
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
