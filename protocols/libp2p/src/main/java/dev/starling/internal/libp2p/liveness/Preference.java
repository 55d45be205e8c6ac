package dev.starling.internal.libp2p.liveness;

/** The reason why a connection takes the new streams of another one. */
public enum Preference {
    /** The other one is silent. */
    SILENT,
    /** The other one delivers small packets, but no data. */
    STALLED,
    /** This one has won a trial against the other one. */
    SLOW
}
