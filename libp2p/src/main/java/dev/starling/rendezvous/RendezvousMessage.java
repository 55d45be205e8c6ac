package dev.starling.rendezvous;

import dev.starling.core.Bytes;
import java.util.List;

/** What is said between a peer and a point. Times in seconds. */
public sealed interface RendezvousMessage {
    /**
     * One peer under a name.
     *
     * @param record a signed peer record (RFC 0003), encoded
     * @param seconds how long it is to be kept, or still is; 0 where that was not said
     */
    record Register(String namespace, Bytes record, long seconds) implements RendezvousMessage {}

    /** The answer to a {@link Register}. */
    record Registered(RendezvousStatus status, long seconds) implements RendezvousMessage {}

    /** Ends a registration; there is no answer. */
    record Unregister(String namespace) implements RendezvousMessage {}

    /**
     * Asks for others.
     *
     * @param namespace empty for all names
     * @param most how many; 0 for as many as the point gives
     * @param cookie of the answer before; empty at first
     */
    record Discover(String namespace, long most, Bytes cookie) implements RendezvousMessage {}

    /** The answer to a {@link Discover}. */
    record Discovered(RendezvousStatus status, List<Register> peers, Bytes cookie) implements RendezvousMessage {
        /** Takes a copy of the list. */
        public Discovered {
            peers = List.copyOf(peers);
        }
    }
}
