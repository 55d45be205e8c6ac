package dev.starling.nat.traversal;

import dev.starling.nat.Allocation;
import dev.starling.nat.Mapping;
import dev.starling.nat.NatBehavior;
import java.util.Optional;

/**
 * What a peer knows of the NATs before it, as far as the other side needs it to choose an {@link Approach}.
 *
 * @param allocation how ports are chosen for new flows; empty where nobody has looked
 * @param lastPort the outer port of the latest flow, from which those to come are counted; 0 where nobody has looked
 */
public record Facing(NatBehavior nat, Optional<Allocation> allocation, int lastPort) {
    /** So many ports a NAT has that chooses any. */
    static final int ALL_PORTS = 65_536 - RandomPorts.MIN;

    /** What is known by the behavior alone. */
    public static Facing of(NatBehavior nat) {
        return new Facing(nat, Optional.empty(), 0);
    }

    /** The same if the NAT maps by destination, against what was seen. */
    public Facing suspected() {
        return Facing.of(new NatBehavior(Mapping.ADDRESS_DEPENDENT, nat.filtering()));
    }

    /** From one flow to the next, where ports are taken one after another; 0 where they are not, or not known. */
    int step() {
        return lastPort > 0 && allocation.orElse(null) instanceof Allocation.Sequential(int step) ? step : 0;
    }

    /** Among how many ports the next one is, for a NAT that chooses them for each destination. */
    int choices() {
        return allocation.orElse(null) instanceof Allocation.Block(int low, int high) ? high - low + 1 : ALL_PORTS;
    }
}
