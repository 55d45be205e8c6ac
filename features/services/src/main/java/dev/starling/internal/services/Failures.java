package dev.starling.internal.services;

import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.protocol.ProtocolHost;

/** Reports the failures of handlers, and prepares remote text for exception messages. */
public final class Failures {
    private Failures() {}

    /**
     * Passes a handler's exception to the world's failure handler, under the host's rate limit. Throwing it from the
     * stream's handler would also report it, but would reset the stream and discard the error response.
     */
    public static void report(ProtocolHost host, String handler, Exception failure) {
        InternalHost.of(host).handlerFailed(handler, failure);
    }

    /** Replaces control characters, which could forge log lines or drive a terminal, and truncates the text. */
    public static String printable(String text, int codePointsMax) {
        StringBuilder result = new StringBuilder();
        text.codePoints()
                .limit(codePointsMax)
                .forEach(c -> result.appendCodePoint(Character.isISOControl(c) ? ' ' : c));
        return result.toString();
    }
}
