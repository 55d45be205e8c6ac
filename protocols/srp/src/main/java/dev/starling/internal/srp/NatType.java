package dev.starling.internal.srp;

import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatBehavior;
import dev.starling.internal.nat.traversal.TraversalStrategy;
import dev.starling.internal.srp.body.SrpBodies;
import org.jspecify.annotations.Nullable;

/**
 * The type of the NAT in front of a peer, in SRP's encoding (docs/protocol/srp.md §5). The bits mean: 0, the mapping is
 * known; 1, the mapping is endpoint-independent; 2, the filtering is known; 3, any port of a contacted address may send
 * in; 4, any address may send in.
 */
public enum NatType {
    /** The type has not been detected yet. */
    UNKNOWN(0),
    /** Any host may send in. */
    UNRESTRICTED(31),
    /** Addresses that the peer has contacted may send in from any port. */
    ADDR_RESTRICTED(15),
    /** Only endpoints that the peer has contacted may send in. */
    PORT_RESTRICTED(7),
    /** A symmetric ("hard") NAT, which uses a different external port for each destination. */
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

    /** Returns the wire value. */
    public int bits() {
        return bits;
    }

    /** Returns whether a peer may announce this value: bits 0 and 2 are set, and no bit above 4. */
    public static boolean valid(int bits) {
        return SrpBodies.isNatType(bits);
    }

    /** Returns whether the mapping differs for each destination, so that few other peers can reach the peer. */
    static boolean hard(int bits) {
        return valid(bits) && (bits & 0b10) == 0;
    }

    /**
     * Returns the type with exactly these bits, or null for any other value. This includes 13 and 29, which can occur
     * but match no traversal strategy.
     */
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

    /** Returns the wire value for a detected NAT behaviour. */
    static int bits(Mapping mapping, Filtering filtering) {
        int firewall = switch (filtering) {
            case ENDPOINT_INDEPENDENT -> FIREWALL_NONE;
            case ADDRESS_DEPENDENT -> FIREWALL_ADDRESS;
            case ADDRESS_AND_PORT_DEPENDENT -> FIREWALL_ENDPOINT;
        };
        return (mapping.isHard() ? MAPPING_KNOWN : MAPPING_INDEPENDENT) | firewall;
    }

    /** Returns the behaviour of this NAT type, or null if it is unknown. */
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
     * Returns the strategy for connecting to an introduced peer (§6), given both wire values. An unrestricted peer is
     * always reached directly; any other pair with an unknown type is relayed by the introducer.
     */
    static TraversalStrategy approach(int own, int remote) {
        if (remote == UNRESTRICTED.bits) {
            return TraversalStrategy.DIRECT;
        }
        NatType a = of(own);
        NatType b = of(remote);
        NatBehavior ours = a == null ? null : a.behavior();
        NatBehavior theirs = b == null ? null : b.behavior();
        return ours == null || theirs == null ? TraversalStrategy.RELAY : TraversalStrategy.of(ours, theirs);
    }
}
