package dev.starling.internal.host.link;

import java.time.Duration;
import java.util.List;

/**
 * The response to a TXT query.
 *
 * @param texts the records, each with its strings concatenated
 * @param ttl the time for which they may be cached from now on
 */
public record TxtRecords(List<String> texts, Duration ttl) {
    /** The response for a name without TXT records. */
    public static final TxtRecords NONE = new TxtRecords(List.of(), Duration.ZERO);
}
