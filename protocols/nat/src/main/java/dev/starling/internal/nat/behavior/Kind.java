package dev.starling.internal.nat.behavior;

/** The common NAT types, with the short names that the simulator and the command line use. */
public enum Kind {
    /** A public address without filtering. */
    OPEN("open"),
    /** Full cone: any sender can reach the external endpoint. */
    FULL("full"),
    /** Address-restricted cone. */
    ARC("arc"),
    /** Port-restricted cone, as in most home routers. */
    PRC("prc"),
    /** Port-restricted cone with hairpinning. */
    PRCH("prch"),
    /** Port-restricted cone without port preservation. */
    PRCR("prcr"),
    /** A carrier-grade NAT with endpoint-independent mapping (RFC 6888). */
    CGNEIM("cgneim"),
    /** Symmetric, with random ports. */
    SYM("sym"),
    /** Symmetric, with random ports from a block. */
    SYMBLK("symblk"),
    /** Symmetric, with sequential ports. */
    SYMSEQ("symseq"),
    /** Address-dependent mapping. */
    ADM("adm"),
    /** A stateful firewall without address translation. */
    FW6("fw6"),
    /** UDP is blocked. */
    TCPONLY("tcponly");

    private final String word;

    Kind(String word) {
        this.word = word;
    }

    /** Returns the short name. */
    public String word() {
        return word;
    }

    /**
     * Returns the type that has the given behaviour.
     *
     * @param translates whether the observed address differs from the local one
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
