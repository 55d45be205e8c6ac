package dev.starling.kad;

import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What a quest is for. */
interface Aim {
    /** What the peers on the way to the key are asked. */
    KadMessage question();

    /**
     * A peer has answered.
     *
     * @param tell takes what is worth telling at once
     * @return whether enough is known
     */
    boolean heard(KadPeer from, KadMessage answer, Consumer<KadNews> tell);

    /** The search has ended: reports the results that were held back. Called once, before {@link #outcome}. */
    default void flush(Consumer<KadNews> tell) {}

    /** Whether more may be learned from each further peer around the key; otherwise it is enough to know who they are. */
    default boolean listens() {
        return true;
    }

    /** What the closest are to keep in the end; empty for nothing. */
    default Optional<KadMessage> leaves(KadPeer with) {
        return Optional.empty();
    }

    /** Whether the outcome does not depend on who keeps something. */
    default boolean isKnownBefore() {
        return false;
    }

    /**
     * The last news.
     *
     * @param closest who is closest
     * @param taken who keeps what was left
     */
    KadNews outcome(List<KadPeer> closest, List<KadPeer> taken, int asked);
}
