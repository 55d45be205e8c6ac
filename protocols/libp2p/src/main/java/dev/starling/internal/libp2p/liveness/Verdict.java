package dev.starling.internal.libp2p.liveness;

/** What is known about the network path of a connection. */
public enum Verdict {
    LIVE,
    /** A probe is on its way. */
    SUSPECT,
    /** The probe is overdue. */
    SILENT,
    /** The path is silent, and the peer has responded on another connection, which takes the new streams. */
    REPLACED;

    public boolean isSilent() {
        return this == SILENT || this == REPLACED;
    }
}
