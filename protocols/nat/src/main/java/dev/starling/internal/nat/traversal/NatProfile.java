package dev.starling.internal.nat.traversal;

import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatBehavior;
import java.util.Optional;

/**
 * The properties of a peer's NAT that the remote peer needs in order to choose an {@link TraversalStrategy}.
 *
 * @param allocation the port assignment behaviour, or empty if it was not measured
 * @param lastPort the external port of the latest flow, from which later ones are predicted; 0 if it was not measured
 */
public record NatProfile(NatBehavior nat, Optional<Allocation> allocation, int lastPort) {
    /** The number of ports from which a NAT with random assignment chooses. */
    static final int ALL_PORTS = 65_536 - RandomPorts.MIN;

    /** Returns a profile without information about port assignment. */
    public static NatProfile of(NatBehavior nat) {
        return new NatProfile(nat, Optional.empty(), 0);
    }

    /** Returns the profile under the assumption that the mapping is address-dependent, contrary to the observations. */
    public NatProfile assumingAddressDependent() {
        return NatProfile.of(new NatBehavior(Mapping.ADDRESS_DEPENDENT, nat.filtering()));
    }

    /** Returns the step of sequential port assignment, or 0 if the assignment is not sequential or is unknown. */
    int step() {
        return lastPort > 0 && allocation.orElse(null) instanceof Allocation.Sequential(int step) ? step : 0;
    }

    /** Returns the number of candidates for the next port of a NAT that assigns a port per destination. */
    int choices() {
        return allocation.orElse(null) instanceof Allocation.Block(int low, int high) ? high - low + 1 : ALL_PORTS;
    }
}
