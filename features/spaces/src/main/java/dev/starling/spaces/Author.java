package dev.starling.spaces;

import dev.starling.encoding.PeerId;

/**
 * The device that has signed a change, and its person. Both may have been removed since.
 *
 * @param memberId the person's {@link Member#id}
 */
public record Author(String memberId, String name, PeerId device) {}
