package dev.starling.internal.libp2p.dcutr;

import dev.starling.encoding.Multiaddr;
import java.util.List;

/**
 * The result of a DCUtR exchange: the addresses to dial and the time to dial them.
 *
 * @param addresses the observed addresses that the remote peer claims; they are not verified
 * @param waitNs the delay before we dial, so that both peers dial simultaneously
 */
public record HolePunchPlan(List<Multiaddr> addresses, long waitNs) {
    public HolePunchPlan {
        addresses = List.copyOf(addresses);
    }
}
