package dev.starling.doors;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;

/** What a {@link DoorMachine} tells. */
public sealed interface DoorEvent {
    /**
     * The router lets in what comes for {@code outer}; told again at each renewal.
     *
     * @param outer its outer address and port; a private address where another router stands behind it
     * @param way {@code pcp}, {@code nat-pmp} or {@code upnp}
     */
    record Opened(Door door, Endpoint outer, String way, int leaseSeconds) implements DoorEvent {}

    /**
     * The router does not let anything in there, or does so no longer; it is asked again after minutes.
     *
     * @param reason for people: what each way of asking came to
     */
    record Failed(Door door, String reason) implements DoorEvent {}

    /** Over TCP: send this to the same router, and tell what comes back by {@link DoorCommand.Answered}. */
    record Call(long number, int port, Bytes request) implements DoorEvent {}

    /** Something came that was no answer of the router, and was dropped; a code for counters. */
    record Ignored(String code) implements DoorEvent {}

    /** Nothing is left that was asked for, as far as the router answers. */
    record Left() implements DoorEvent {}
}
