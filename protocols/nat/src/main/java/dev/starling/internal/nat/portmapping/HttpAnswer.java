package dev.starling.internal.nat.portmapping;

import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadLimits;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.Response;
import dev.starling.internal.core.http.Syntax;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A complete HTTP response from a router. An SSDP response has the same format without a body. */
public record HttpAnswer(int status, Head head, byte[] body) {
    /** The maximum size of a response. A router's description takes a few kilobytes. */
    public static final int BYTES_MAX = 64 << 10;

    private static final HeadLimits LIMITS = HeadLimits.of(BYTES_MAX, HeadReader.HEADERS_MAX);

    /** Returns whether the response is complete, so that the caller need not wait for the connection to close. */
    public static boolean isWhole(byte[] data) {
        return read(data, /* ended= */ false).isPresent();
    }

    /** Parses all bytes received until the connection closed. Returns empty if the response is malformed or incomplete. */
    public static Optional<HttpAnswer> of(byte[] data) {
        return read(data, /* ended= */ true);
    }

    private static Optional<HttpAnswer> read(byte[] data, boolean ended) {
        ByteBuffer received = ByteBuffer.wrap(data);
        try {
            Response response = Response.read(() -> received, "GET", Syntax.TOLERANT, LIMITS, BYTES_MAX);
            if (data.length > BYTES_MAX || (!ended && response.framing().equals(Framing.END_OF_STREAM))) {
                return Optional.empty();
            }
            return Optional.of(new HttpAnswer(
                    response.status(), response.head(), response.body().readAllBytes()));
        } catch (IOException malformedOrIncomplete) {
            return Optional.empty();
        }
    }
}
