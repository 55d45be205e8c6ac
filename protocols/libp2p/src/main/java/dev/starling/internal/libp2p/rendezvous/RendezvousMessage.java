package dev.starling.internal.libp2p.rendezvous;

import dev.starling.core.Bytes;
import java.util.List;

/** A message between a client and a rendezvous point. Times are in seconds. */
public sealed interface RendezvousMessage {
    /**
     * The registration of one peer in a namespace.
     *
     * @param record the encoded signed peer record (RFC 0003)
     * @param seconds the requested or remaining TTL, or 0 if it is absent
     */
    record Register(String namespace, Bytes record, long seconds) implements RendezvousMessage {}

    /** The response to a {@link Register}. */
    record Registered(RendezvousStatus status, long seconds) implements RendezvousMessage {}

    /** Cancels a registration. There is no response. */
    record Unregister(String namespace) implements RendezvousMessage {}

    /**
     * Requests the registrations in a namespace.
     *
     * @param namespace the namespace, or an empty string for all namespaces
     * @param most the maximum number of results, or 0 for the point's own limit
     * @param cookie the cookie from the previous response; empty in the first request
     */
    record Discover(String namespace, long most, Bytes cookie) implements RendezvousMessage {}

    /** The response to a {@link Discover}. */
    record Discovered(RendezvousStatus status, List<Register> peers, Bytes cookie) implements RendezvousMessage {
        /** Copies the list. */
        public Discovered {
            peers = List.copyOf(peers);
        }
    }
}
