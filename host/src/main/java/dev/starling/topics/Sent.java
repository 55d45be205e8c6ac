package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.List;

/**
 * What became of a publication here.
 *
 * @param id as others will see it
 * @param to neighbours to whom it has left. With none, it goes to those who come within the next seconds.
 */
public record Sent(Bytes id, List<PeerId> to) {}
