package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.List;

/**
 * The local result of {@link Topic#publish(byte[])}. It does not confirm delivery. Instances are immutable and
 * thread-safe.
 *
 * @param id the message id that other peers will see
 * @param to the neighbours to which the message was sent. If it is empty, neighbours that join within the next few
 *     seconds still receive the message
 */
public record Sent(Bytes id, List<PeerId> to) {}
