package dev.starling.internal.libp2p.liveness;

/** An output of a {@link LivenessMachine}. */
public sealed interface LivenessOutput {
    record Judged(long path, Verdict verdict) implements LivenessOutput {}

    /** New streams go to another connection, and so do the open ones that can move. */
    record Superseded(long path, long by, Preference reason) implements LivenessOutput {}

    /** Revokes {@link Superseded}. */
    record Restored(long path) implements LivenessOutput {}

    /** Requests a response. A connection has one probe at a time. */
    record Probe(long path) implements LivenessOutput {}

    /** Closes a connection, unless it has received more than it had so far. */
    record Abort(long path, long receiveCount, Evidence evidence) implements LivenessOutput {}

    /** Dials the peer of a connection in another {@link Medium}. */
    record DialAlternative(long path, boolean circuits) implements LivenessOutput {}

    /** Asks the peer for a {@link DialAlternative}. */
    record RequestAlternative(long path, boolean circuits) implements LivenessOutput {}

    /** Tests whether a candidate delivers this rate times the margin, for {@link Timing#trialNs}. */
    record Trial(long path, long candidate, long bytesPerSecond, double margin, long leastNs)
            implements LivenessOutput {}

    /**
     * Connects by peer id.
     *
     * @param additional whether a new connection is needed although there are some
     */
    record Search(boolean additional) implements LivenessOutput {}

    /** Dials the peer's last address, or circuits through its relays. */
    record Dial(boolean relayed, long timeoutNs) implements LivenessOutput {}

    /** Asks a relay to report the peer's return. */
    record AwaitReturn() implements LivenessOutput {}

    /** Cancels all running {@link Dial}s and {@link AwaitReturn}. */
    record Cancel() implements LivenessOutput {}
}
