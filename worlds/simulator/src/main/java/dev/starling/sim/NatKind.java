package dev.starling.sim;

import java.util.List;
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

    private static final int LOW = 1024;
    private static final int HIGH = 65_535;
    private static final int BLOCK = 2048;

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

    /** Returns the NATs between a host and the internet, innermost first. */
    public List<NatConfig> natConfigs() {
        NatConfig prc = NatConfig.LINUX;
        NatConfig sym = prc.mapping(NatConfig.Mapping.ADDRESS_AND_PORT_DEPENDENT)
                .allocation(new NatConfig.Allocation.Random(LOW, HIGH));
        NatConfig full = prc.filtering(NatConfig.Filtering.ENDPOINT_INDEPENDENT).hairpin(NatConfig.Hairpin.EXTERNAL);
        return switch (this) {
            case OPEN -> List.of();
            case FULL -> List.of(full);
            case ARC -> List.of(prc.filtering(NatConfig.Filtering.ADDRESS_DEPENDENT));
            case PRC -> List.of(prc);
            case PRCH -> List.of(prc.hairpin(NatConfig.Hairpin.EXTERNAL));
            case PRCR -> List.of(prc.allocation(new NatConfig.Allocation.Random(LOW, HIGH)));
            case CGNEIM -> List.of(prc.allocation(new NatConfig.Allocation.Block(20_480, BLOCK)));
            case SYM -> List.of(sym);
            case SYMBLK -> List.of(sym.allocation(new NatConfig.Allocation.Block(20_480, BLOCK)));
            case SYMSEQ -> List.of(sym.allocation(new NatConfig.Allocation.Sequential(1, 20_000, 21_999, 0)));
            case ADM ->
                List.of(prc.mapping(NatConfig.Mapping.ADDRESS_DEPENDENT)
                        .allocation(new NatConfig.Allocation.Random(4000, 63_999)));
            case FW -> List.of(prc.withoutTranslation());
            case PRC_PRC -> List.of(prc, prc);
            case PRC_SYM -> List.of(prc, sym);
            case BLOCKED -> List.of(prc.withoutUdp());
        };
    }

    /** Returns whether the mapping depends on the destination, which makes the NAT hard to traverse. */
    public boolean isSymmetric() {
        return switch (this) {
            case SYM, SYMBLK, SYMSEQ, ADM, PRC_SYM -> true;
            case OPEN, FULL, ARC, PRC, PRCH, PRCR, CGNEIM, FW, PRC_PRC, BLOCKED -> false;
        };
    }
}
