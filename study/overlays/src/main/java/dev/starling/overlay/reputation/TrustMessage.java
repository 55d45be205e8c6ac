package dev.starling.overlay.reputation;

/** A message of the reputation protocols. */
public sealed interface TrustMessage {
    /**
     * The part of the sender's EigenTrust value that it passes to the receiver.
     *
     * @param round the round number, starting at 1
     */
    record Share(int round, double value) implements TrustMessage {}

    /**
     * A gossiped report of one peer's transactions with another.
     *
     * @param reporter the peer whose counts these are, as claimed by the sender
     */
    record Report(int reporter, int subject, int good, int bad) implements TrustMessage {}
}
