package dev.starling.peer;

import dev.starling.core.Bytes;
import java.time.Duration;

/** A message on its way. */
public interface Publication {
    /** Resolves with the message's packet id once it is sealed, cached and, where the peer has a store, durable. */
    Pending<Bytes> stored();

    /** How many other peers have shown so far that they hold all of it. */
    int holders();

    /**
     * How many members of the group are known now, this peer not counted. While there is none, the message may be held by
     * peers that pass it on, but by nobody who is known to read it: perhaps nobody has come yet, perhaps the group's name
     * or secret is another one.
     */
    default int members() {
        return 0;
    }

    /** Waits until at least {@code count} other peers hold it; false when the time is over first. Holders are counted for a peer's latest 8,192 messages while its cache has them, for 64 at a time. */
    boolean awaitHolders(int count, Duration timeout);
}
