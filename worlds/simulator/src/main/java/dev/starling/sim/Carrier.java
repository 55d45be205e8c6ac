package dev.starling.sim;

import dev.starling.internal.simulator.NetworkSite;

/**
 * A handle to a carrier-grade NAT that many home networks share, created by {@code Simulator.carrier}. Instances are
 * immutable; use them only on the threads of their simulation.
 */
public final class Carrier {
    private final NetworkSite site;

    public Carrier(NetworkSite site) {
        this.site = site;
    }

    public NetworkSite site() {
        return site;
    }
}
