package dev.starling.srp;

import dev.starling.nat.Filtering;
import dev.starling.nat.Mapping;
import dev.starling.nat.NatBehavior;
import dev.starling.nat.traversal.Approach;
import dev.starling.srp.body.SrpBodies;
import org.jspecify.annotations.Nullable;

/**
 * What a peer has found out about the NAT before it, as SRP writes it (docs/protocol/srp.md §5). Bits: 0 mapping
 * known, 1 mapping endpoint-independent, 2 firewall known, 3 any port of a known address may enter, 4 any address may
 * enter.
 */
public enum NatType {
    /** Nothing is known yet. */
    UNKNOWN(0),
    /** Anyone may send in. */
    UNRESTRICTED(31),
    /** Addresses that were sent to may send in from any port. */
    ADDR_RESTRICTED(15),
    /** Only endpoints that were sent to may send in. */
    PORT_RESTRICTED(7),
    /** "Hard", symmetric: another external port for each destination. */
    ENDPOINT_RESTRICTED(5);

    private static final int MAPPING_KNOWN = 0b00001;
    private static final int MAPPING_INDEPENDENT = 0b00011;
    private static final int FIREWALL_ENDPOINT = 0b00100;
    private static final int FIREWALL_ADDRESS = 0b01100;
    private static final int FIREWALL_NONE = 0b11100;

    private final int bits;

    NatType(int bits) {
        this.bits = bits;
    }

    /** The number on the wire. */
    public int bits() {
        return bits;
    }

    /** Whether the number is one that a peer may announce: bits 0 and 2 set, no bit above 4. */
    public static boolean valid(int bits) {
        return SrpBodies.isNatType(bits);
    }

    /** Whether the mapping differs for each destination, so that few others can reach the peer. */
    static boolean hard(int bits) {
        return valid(bits) && (bits & 0b10) == 0;
    }

    /** The type with exactly these bits; null for 13 and 29, which can arise and match no strategy, and for others. */
    public static @Nullable NatType of(int bits) {
        return switch (bits) {
            case 0 -> UNKNOWN;
            case 31 -> UNRESTRICTED;
            case 15 -> ADDR_RESTRICTED;
            case 7 -> PORT_RESTRICTED;
            case 5 -> ENDPOINT_RESTRICTED;
            default -> null;
        };
    }

    /** The number on the wire for what a NAT was found to do. */
    static int bits(Mapping mapping, Filtering filtering) {
        int firewall = switch (filtering) {
            case ENDPOINT_INDEPENDENT -> FIREWALL_NONE;
            case ADDRESS_DEPENDENT -> FIREWALL_ADDRESS;
            case ADDRESS_AND_PORT_DEPENDENT -> FIREWALL_ENDPOINT;
        };
        return (mapping.isHard() ? MAPPING_KNOWN : MAPPING_INDEPENDENT) | firewall;
    }

    /** What a NAT of this type does; null when that is unknown. */
    private @Nullable NatBehavior behavior() {
        return switch (this) {
            case UNKNOWN -> null;
            case UNRESTRICTED -> new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ENDPOINT_INDEPENDENT);
            case ADDR_RESTRICTED -> new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ADDRESS_DEPENDENT);
            case PORT_RESTRICTED -> new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ADDRESS_AND_PORT_DEPENDENT);
            case ENDPOINT_RESTRICTED ->
                new NatBehavior(Mapping.ADDRESS_AND_PORT_DEPENDENT, Filtering.ADDRESS_AND_PORT_DEPENDENT);
        };
    }

    /**
     * How to get in touch with an introduced peer (§6), by both numbers on the wire. Everybody reaches an unrestricted peer,
     * whatever the own type; anything else that has no type goes through the introducer.
     */
    static Approach approach(int own, int remote) {
        if (remote == UNRESTRICTED.bits) {
            return Approach.DIRECT;
        }
        NatType a = of(own);
        NatType b = of(remote);
        NatBehavior ours = a == null ? null : a.behavior();
        NatBehavior theirs = b == null ? null : b.behavior();
        return ours == null || theirs == null ? Approach.RELAY : Approach.of(ours, theirs);
    }
}
