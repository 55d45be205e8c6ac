package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.kad.wire.KadPeer;
import java.util.List;

/** What becomes of a {@link KadWish}. {@link Done} or {@link Failed} comes last. */
public sealed interface KadNews {
    /**
     * A peer has answered.
     *
     * @param depth how many peers have led to it
     */
    record Heard(KadPeer peer, int depth) implements KadNews {}

    /** Where the wanted peer may be reached; more may follow. */
    record Found(KadPeer peer) implements KadNews {}

    /** One more who has what was looked for; without addresses where these were told too long ago. */
    record Provider(KadPeer peer) implements KadNews {}

    /** The best value so far. */
    record Value(Bytes value) implements KadNews {}

    /**
     * It is done.
     *
     * @param peers whom it was left with, or who are closest; nearest first
     * @param asked how many were asked
     */
    record Done(List<KadPeer> peers, int asked) implements KadNews {}

    /** It came to nothing. */
    record Failed(Reason reason, String text) implements KadNews {}

    /** Why something came to nothing. */
    enum Reason {
        /** This member knows no other. */
        ALONE,
        /** Nobody who was asked knows it. */
        NOT_FOUND,
        /** Nobody took it. */
        REFUSED,
        /** The value may not stand under its key. */
        INVALID,
        /** This member has left the network. */
        LEFT
    }
}
