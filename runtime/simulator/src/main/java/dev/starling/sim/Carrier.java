package dev.starling.sim;

/**
 * A handle to a carrier-grade NAT that many home networks share, created by {@link Simulator#carrier}. Instances are
 * immutable; use them only on the threads of their simulation.
 */
public final class Carrier {
    private final NetworkSite site;

    Carrier(NetworkSite site) {
        this.site = site;
    }

    NetworkSite site() {
        return site;
    }
}
