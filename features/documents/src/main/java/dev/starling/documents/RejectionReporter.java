package dev.starling.documents;

import dev.starling.internal.documents.rooms.RoomRefusal;
import dev.starling.peer.protocol.ProtocolHost;
import org.jspecify.annotations.Nullable;

/** Reports the messages that a room or the signalling server has rejected. */
final class RejectionReporter {
    private RejectionReporter() {}

    /** Counts a rejection, and reports it to the browser's connection if a browser caused it. */
    static void report(RoomRefusal why, @Nullable Browser cause, ProtocolHost host) {
        host.incrementCounter("rooms-" + why.code());
        if (cause == null) {
            return;
        }
        switch (why) {
            case MALFORMED -> cause.refused("a malformed message");
            case STATE_TOO_LONG -> cause.refused("a message that is too long to forward");
            case TOO_MANY -> cause.refused("more rooms or clients than the limit allows");
            // Browsers echo other clients' states, which is harmless. The other reasons are reported when the
            // connection is closed.
            case NOT_THEIRS, FORBIDDEN, FULL, DOCUMENT_TOO_LONG, TOO_SLOW -> {}
        }
    }
}
