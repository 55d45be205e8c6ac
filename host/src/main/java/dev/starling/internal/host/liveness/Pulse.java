package dev.starling.internal.host.liveness;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.libp2p.liveness.LivenessInput;
import dev.starling.internal.libp2p.liveness.Medium;
import java.nio.ByteBuffer;

/** The messages of the probe protocol, which have one byte. A peer echoes a request that it does not know. */
final class Pulse {
    /** Requests an echo. */
    static final int ECHO = 1;
    /** Requests the number of connections. */
    static final int COUNT = 3;
    /** The same, and reports that one of them has failed. */
    static final int COUNT_AFTER_FAILURE = 4;
    /** Asks the peer to dial a direct connection in another medium. */
    static final int DIAL_DIRECT = 5;
    /** The same, or a circuit. */
    static final int DIAL_ANY = 6;
    /** Announces padding, which follows the response and ends with the stream. */
    static final int TRIAL = 7;
    /** With the number of a medium added, reports that this connection has won a trial against that medium. */
    static final int PREFER = 0x10;

    /** Marks a response that is not an echo. */
    static final int KNOWN = 0x80;

    private static final int FAILURE = 0x40;
    private static final int COUNT_MAX = 0x3f;

    private Pulse() {}

    static ByteBuffer framed(int message) {
        return LengthPrefixed.framed(Bytes.of((byte) message));
    }

    static int prefer(Medium over) {
        return PREFER + over.ordinal();
    }

    static int count(long connections, boolean lostOne) {
        return KNOWN | (lostOne ? FAILURE : 0) | (int) Math.min(connections, COUNT_MAX);
    }

    /** @param response the response to {@link #COUNT}, or 0 if it had no content */
    static LivenessInput.Probed probed(long path, boolean answered, int response) {
        boolean counted = (response & KNOWN) != 0 && (response & COUNT_MAX) > 0;
        return new LivenessInput.Probed(
                path,
                answered,
                counted ? response & COUNT_MAX : LivenessInput.Probed.UNKNOWN,
                counted && (response & FAILURE) != 0);
    }
}
