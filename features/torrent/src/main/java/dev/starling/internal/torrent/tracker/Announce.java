package dev.starling.internal.torrent.tracker;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/**
 * An announce request.
 *
 * @param port the peer's listening port
 * @param sent the payload bytes uploaded since the start
 * @param received the payload bytes downloaded since the start
 * @param left the bytes that the peer still lacks
 * @param wanted the number of peers requested
 */
public record Announce(
        Bytes infoHash, Bytes peerId, int port, long sent, long received, long left, Event event, int wanted) {
    /** The event of an announce. The ordinals are the codes of BEP 15. */
    public enum Event {
        /** A periodic announce. */
        NONE,
        COMPLETED,
        STARTED,
        STOPPED
    }

    /**
     * A tracker's response.
     *
     * @param intervalSeconds the interval until the next announce
     * @param seeds the number of seeders
     * @param leeches the number of leechers
     */
    public record Response(int intervalSeconds, int seeds, int leeches, List<Endpoint> peers) {
        /** Copies the list. */
        public Response {
            peers = List.copyOf(peers);
        }
    }
}
