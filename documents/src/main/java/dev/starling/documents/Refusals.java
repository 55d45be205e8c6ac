package dev.starling.documents;

import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.rooms.RoomRefusal;
import org.jspecify.annotations.Nullable;

/** What becomes of a refusal by a room or by the signalling. */
final class Refusals {
    private Refusals() {}

    /** Counts it, and tells of it where a browser is the cause. */
    static void note(RoomRefusal why, @Nullable Browser cause, ProtocolHost host) {
        host.count("rooms-" + why.code());
        if (cause == null) {
            return;
        }
        switch (why) {
            case MALFORMED -> cause.refused("a message that is not understood");
            case STATE_TOO_LONG -> cause.refused("a message that is too long to be passed on");
            case TOO_MANY -> cause.refused("more rooms or clients than are taken");
            // Browsers repeat what they hear of others; the rest is told with the end of the connection.
            case NOT_THEIRS, FORBIDDEN, FULL, DOCUMENT_TOO_LONG, TOO_SLOW -> {}
        }
    }
}
