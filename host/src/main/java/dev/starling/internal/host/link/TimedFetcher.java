package dev.starling.internal.host.link;

import dev.starling.peer.PeerException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;

/** Performs HTTP requests within the caller's timeout. */
public interface TimedFetcher {
    /**
     * Performs a request like {@link LinkDriver#fetch(WebQuestion)}.
     *
     * @param timeout the time for which the server may be silent
     */
    byte[] fetch(WebQuestion request, Duration timeout);

    /**
     * Performs a request for a whole resource, and passes the body to a reader while it arrives. The reader may stop early. This default
     * waits for the whole body, and ignores the media types.
     *
     * @param accept the value of the Accept header
     */
    default void stream(WebQuestion request, String accept, Duration timeout, BodyReader reader) {
        try {
            reader.read(new ByteArrayInputStream(fetch(request, timeout)));
        } catch (IOException e) {
            throw new PeerException(PeerException.Code.PROTOCOL, String.valueOf(e.getMessage()), e);
        }
    }

    /** Reads the body of a response. */
    interface BodyReader {
        void read(InputStream body) throws IOException;
    }
}
