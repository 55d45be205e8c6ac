package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;

/** Hashes SRP event names. */
final class EventNames {
    private EventNames() {}

    /** Returns the SHA-256 hash of the name in UTF-8. */
    static Bytes hash(String name) {
        return Bytes.wrap(Hashes.sha256(Bytes.utf8(name).backingArray()));
    }
}
