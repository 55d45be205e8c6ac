package dev.starling.internal.ipfs.bitswap;

/** The protocol versions, newest first. */
public enum BitswapVersion {
    /** Adds want-have and block presences. */
    V1_2("/ipfs/bitswap/1.2.0"),
    /** Adds the CID prefix of each block. */
    V1_1("/ipfs/bitswap/1.1.0"),
    V1_0("/ipfs/bitswap/1.0.0"),
    /** The same as 1.0. */
    UNVERSIONED("/ipfs/bitswap");

    private final String protocol;

    BitswapVersion(String protocol) {
        this.protocol = protocol;
    }

    public String protocol() {
        return protocol;
    }
}
