package dev.starling.internal.host.serving;

import dev.starling.identity.Identity;
import java.util.Optional;

/** What {@link Drain} and {@link Linger} need of a peer that is about to close. */
public interface DrainablePeer {
    Identity identity();

    /** Returns the peer's unfinished work, or empty if its libp2p host has not started. */
    Optional<InFlight> inFlight();

    Linger linger();
}
