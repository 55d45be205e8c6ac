package dev.starling.bittorrent.tracker;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/**
 * What a peer tells a tracker.
 *
 * @param port where it is reached
 * @param sent bytes of contents, since it began
 * @param received the same
 * @param left how many it lacks
 * @param wanted how many peers it wants to know
 */
public record Announce(
        Bytes infoHash, Bytes peerId, int port, long sent, long received, long left, Event event, int wanted) {
    /** Why it speaks. The order is that of the numbers in datagrams. */
    public enum Event {
        /** It is time again. */
        NONE,
        COMPLETED,
        STARTED,
        STOPPED
    }

    /**
     * What a tracker answers.
     *
     * @param againSeconds when it wants to hear from us
     * @param seeds who have everything, as far as it knows
     * @param leeches who lack something
     */
    public record Answer(int againSeconds, int seeds, int leeches, List<Endpoint> peers) {
        /** Keeps a copy. */
        public Answer {
            peers = List.copyOf(peers);
        }
    }
}
