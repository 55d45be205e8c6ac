package dev.starling.overlay.epidemic;

import java.util.random.RandomGenerator;

/**
 * A peer sampling service: the peers among which a machine picks at random. These are either all other peers or the
 * partial view of a membership protocol.
 */
@FunctionalInterface
public interface View {
    /** The result of {@link #draw} when the view is empty. */
    int NOBODY = -1;

    /** Returns a peer chosen uniformly and independently of earlier calls, or {@link #NOBODY} if the view is empty. */
    int draw(RandomGenerator random);

    /**
     * Returns the view of all peers from 0 to {@code size} − 1 except {@code self}, which is what the theoretical
     * models assume.
     */
    static View full(int self, int size) {
        return new FullView(self, size);
    }
}
