package dev.starling.nat;

/** The kinds of NATs that are met, by the short names that the simulated world and the commands have for them. */
public enum Kind {
    /** A public address that anybody reaches. */
    OPEN("open"),
    /** Full cone: who knows the outer endpoint gets in. */
    FULL("full"),
    /** Address-restricted cone. */
    ARC("arc"),
    /** Port-restricted cone: most home routers. */
    PRC("prc"),
    /** The same, and inner hosts meet at its outer address. */
    PRCH("prch"),
    /** The same with ports of its own choice. */
    PRCR("prcr"),
    /** A carrier's NAT that is no obstacle (RFC 6888). */
    CGNEIM("cgneim"),
    /** Symmetric, with any ports. */
    SYM("sym"),
    /** Symmetric, with the ports of a block. */
    SYMBLK("symblk"),
    /** Symmetric, with one port after another. */
    SYMSEQ("symseq"),
    /** A mapping for each remote address. */
    ADM("adm"),
    /** A firewall that translates nothing. */
    FW6("fw6"),
    /** No UDP. */
    TCPONLY("tcponly");

    private final String word;

    Kind(String word) {
        this.word = word;
    }

    /** The short name. */
    public String word() {
        return word;
    }

    /**
     * The kind that does all this.
     *
     * @param translates whether others see another address than the own one
     */
    public static Kind of(NatBehavior nat, boolean translates, Allocation allocation, boolean hairpin) {
        if (!translates) {
            return nat.filtering() == Filtering.ENDPOINT_INDEPENDENT ? OPEN : FW6;
        }
        return switch (nat.mapping()) {
            case ENDPOINT_INDEPENDENT -> cone(nat.filtering(), allocation, hairpin);
            case ADDRESS_DEPENDENT -> ADM;
            case ADDRESS_AND_PORT_DEPENDENT ->
                switch (allocation) {
                    case Allocation.Block block -> SYMBLK;
                    case Allocation.Sequential sequential -> SYMSEQ;
                    case Allocation.Random random -> SYM;
                    case Allocation.Preserved preserved -> SYM;
                };
        };
    }

    private static Kind cone(Filtering filtering, Allocation allocation, boolean hairpin) {
        return switch (filtering) {
            case ENDPOINT_INDEPENDENT -> FULL;
            case ADDRESS_DEPENDENT -> ARC;
            case ADDRESS_AND_PORT_DEPENDENT ->
                switch (allocation) {
                    case Allocation.Preserved preserved -> hairpin ? PRCH : PRC;
                    case Allocation.Block block -> CGNEIM;
                    case Allocation.Sequential sequential -> PRCR;
                    case Allocation.Random random -> PRCR;
                };
        };
    }
}
