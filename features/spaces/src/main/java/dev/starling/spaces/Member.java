package dev.starling.spaces;

import dev.starling.encoding.PeerId;
import java.util.List;

/**
 * A person or a keeper of a space, as a replica knew it at one moment.
 *
 * @param id identifies the member in this space, also after a change of its name
 * @param name the name that an administrator has given; it is empty on a device that has no key
 * @param devices the member's devices; there are none if all have been removed
 */
public record Member(String id, String name, Role role, List<PeerId> devices) {
    /** Copies the list. */
    public Member {
        devices = List.copyOf(devices);
    }
}
