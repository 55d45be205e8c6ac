package dev.starling.ipfs;

import dev.starling.internal.ipfs.unixfs.Layout;
import java.util.Locale;

/** The parameters with which content is split into blocks (IPIP-499). The same content and profile give the same CID as in Kubo. */
public enum ImportProfile {
    /** CIDs of version 1, with raw leaves of 1 MiB. This is the default of Starling and Helia. */
    UNIXFS_V1_2025,
    /** CIDs of version 0 ({@code Qm…}), with leaves of 256 KiB. This is the default of Kubo 0.40. */
    UNIXFS_V0_2015;

    Layout layout() {
        return this == UNIXFS_V1_2025 ? Layout.V1 : Layout.V0;
    }

    /** Returns the name in the specification, such as {@code unixfs-v1-2025}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
