package dev.starling.overlay.membership.hyparview;

import dev.starling.overlay.epidemic.Neighbours;
import java.util.random.RandomGenerator;

/** HyParView's passive view, together with the peers that have refused a link in the current period. */
final class PassiveView {
    static final int NO_PEER = -1;

    private final int max;
    private final Neighbours peers;
    private Neighbours refused;

    PassiveView(int max) {
        this.max = max;
        peers = new Neighbours(max);
        refused = new Neighbours(max);
    }

    int size() {
        return peers.size();
    }

    int at(int index) {
        return peers.at(index);
    }

    void remove(int peer) {
        peers.remove(peer);
    }

    /** Adds a peer. If the view is full, one of the peers in {@code evictFirst} is evicted, or else a random peer. */
    void add(int peer, int[] evictFirst, RandomGenerator random) {
        if (peers.contains(peer)) {
            return;
        }
        for (int i = 0; i < evictFirst.length && peers.size() == max; i++) {
            peers.remove(evictFirst[i]);
        }
        if (peers.size() == max) {
            peers.remove(peers.at(random.nextInt(max)));
        }
        peers.add(peer);
    }

    /**
     * Records a refusal, so that the peer is not asked again in this period. A full refusal list drops only peers that
     * have left the passive view. Dropping another refusal would make this peer ask the same peers repeatedly, as fast
     * as they respond.
     */
    void recordRefusal(int peer) {
        if (refused.size() == max) {
            for (int i = refused.size() - 1; i >= 0; i--) {
                if (!peers.contains(refused.at(i))) {
                    refused.remove(refused.at(i));
                }
            }
        }
        refused.add(peer);
    }

    /** Clears the refusals at the start of a new period. */
    void clearRefusals() {
        if (refused.size() > 0) {
            refused = new Neighbours(max);
        }
    }

    /** Returns a random peer that has not refused, or {@link #NO_PEER} if there is no such peer. */
    int candidate(RandomGenerator random) {
        int size = peers.size();
        if (size == 0) {
            return NO_PEER;
        }
        int first = random.nextInt(size);
        for (int i = 0; i < size; i++) {
            int peer = peers.at((first + i) % size);
            if (!refused.contains(peer)) {
                return peer;
            }
        }
        return NO_PEER;
    }

    /**
     * Copies up to {@code count} random peers into an array, starting at index {@code from}, and returns the index
     * after the last one.
     */
    int sample(int count, int[] into, int from, RandomGenerator random) {
        int left = Math.min(count, peers.size());
        int at = from;
        for (int i = 0; i < peers.size() && left > 0; i++) {
            // Each subset of this size is equally likely.
            if (random.nextInt(peers.size() - i) < left) {
                into[at++] = peers.at(i);
                left--;
            }
        }
        return at;
    }
}
