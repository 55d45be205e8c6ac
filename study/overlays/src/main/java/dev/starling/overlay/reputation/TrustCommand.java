package dev.starling.overlay.reputation;

/** A command from the application to a reputation protocol. */
public sealed interface TrustCommand {
    /** Records good and bad transactions with a peer. The counts accumulate. */
    record Rated(int peer, int good, int bad) implements TrustCommand {}

    /** Starts a new EigenTrust computation or gossip round. */
    record Begin() implements TrustCommand {}
}
