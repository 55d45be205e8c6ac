package dev.starling.path;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;

/** What a {@link PathMachine} tells its user; the last one is {@link Found} or {@link Failed}. */
public sealed interface PathEvent {
    /** To be said to the other side over the relay. */
    record Say(Bytes message) implements PathEvent {}

    /** Many datagrams are about to go there. */
    record Sprays(IpAddress to) implements PathEvent {}

    /**
     * There is a way. Once the machine's sockets are closed its port is free for whoever goes on there.
     *
     * @param port the own end
     * @param remote the other end, as it is seen from here
     * @param sprayed whether it took many datagrams
     * @param goOn what the side that chooses says as soon as somebody listens at the port; empty for the other, which has heard it and
     *     connects now
     */
    record Found(int port, Endpoint remote, boolean sprayed, Bytes goOn) implements PathEvent {}

    /**
     * There is none, at least now.
     *
     * @param code for counters
     */
    record Failed(String code) implements PathEvent {}
}
