package dev.starling.sim;

import java.util.Locale;
import java.util.Optional;

/**
 * Presets for common NAT and firewall types. See docs/protocol/srp.md §5 for how the Stream Relay Protocol classifies
 * them. The constants are immutable and thread-safe.
 */
public enum NatKind {
    /** A public host without a NAT or firewall. */
    OPEN,
    /** A full cone NAT. */
    FULL,
    /** An address-restricted cone NAT. */
    ARC,
    /** A port-restricted cone NAT that preserves ports, like a default Linux router. */
    PRC,
    /** A port-restricted cone NAT with hairpinning. */
    PRCH,
    /** A port-restricted cone NAT with random ports. */
    PRCR,
    /** A carrier-grade NAT with endpoint-independent mapping, as RFC 6888 requires. */
    CGNEIM,
    /** A symmetric NAT with random ports. */
    SYM,
    /** A symmetric NAT with a block of ports for each subscriber. */
    SYMBLK,
    /** A symmetric NAT with sequential ports. */
    SYMSEQ,
    /** A NAT with address-dependent mapping. */
    ADM,
    /** A stateful firewall without address translation. */
    FW,
    /** A port-restricted home router behind a port-restricted carrier NAT. */
    PRC_PRC,
    /** A port-restricted home router behind a symmetric carrier NAT. */
    PRC_SYM,
    /** A NAT that blocks all UDP. */
    BLOCKED;

    /**
     * Parses a name as used in command line options, such as {@code prc}, {@code cgn(prc+sym)} or {@code fw6}. For
     * {@code tcp443}, this returns only the NAT; set its port filter with {@link SimulatedWorld#nextAllowedTcpPorts}.
     *
     * @return empty if the name is unknown
     */
    public static Optional<NatKind> parse(String name) {
        String plain = name.startsWith("cgn(") && name.endsWith(")") ? name.substring(4, name.length() - 1) : name;
        return switch (plain) {
            case "fw6" -> Optional.of(FW);
            case "tcponly", "tcp443" -> Optional.of(BLOCKED);
            default -> named(plain.replace('+', '_').toUpperCase(Locale.ROOT));
        };
    }

    /** Returns the name that {@link #parse} accepts for this kind. */
    public String label() {
        return switch (this) {
            case FW -> "fw6";
            case BLOCKED -> "tcponly";
            default -> name().toLowerCase(Locale.ROOT).replace('_', '+');
        };
    }

    private static Optional<NatKind> named(String name) {
        for (NatKind kind : values()) {
            if (kind.name().equals(name)) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the mapping depends on the destination, which makes the NAT hard to traverse. */
    public boolean isSymmetric() {
        return switch (this) {
            case SYM, SYMBLK, SYMSEQ, ADM, PRC_SYM -> true;
            case OPEN, FULL, ARC, PRC, PRCH, PRCR, CGNEIM, FW, PRC_PRC, BLOCKED -> false;
        };
    }
}
