package dev.starling.dcutr;

import dev.starling.encoding.Multiaddr;
import java.util.List;

/**
 * What two sides have agreed on.
 *
 * @param addresses where the other side says that it is seen; a stranger's word
 * @param waitNs how long from now until we dial, so that both do so at once
 */
public record PunchPlan(List<Multiaddr> addresses, long waitNs) {
    public PunchPlan {
        addresses = List.copyOf(addresses);
    }
}
