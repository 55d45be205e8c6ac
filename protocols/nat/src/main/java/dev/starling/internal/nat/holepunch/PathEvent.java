package dev.starling.internal.nat.holepunch;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;

/** An event from a {@link PathMachine}. The last event is {@link Found} or {@link Failed}. */
public sealed interface PathEvent {
    /** A message to send to the remote peer over the relay. */
    record SendMessage(Bytes message) implements PathEvent {}

    /** The machine is about to send many probes to this address. */
    record SprayStarted(IpAddress to) implements PathEvent {}

    /**
     * A path was found. Its local port is free for reuse once the machine's sockets are closed.
     *
     * @param port the local port
     * @param remote the remote endpoint as observed from here
     * @param sprayed whether a spray was needed
     * @param selection on the selecting side, the message to send over the relay once a listener is bound to the port; empty
     *     on the other side, which has received that message and can connect now
     */
    record Found(int port, Endpoint remote, boolean sprayed, Bytes selection) implements PathEvent {}

    /**
     * No path was found in this attempt.
     *
     * @param code the cause, for counters
     */
    record Failed(String code) implements PathEvent {}
}
