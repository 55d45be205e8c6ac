package dev.starling.liveness;

/** An output of a {@link LivenessMachine}. */
public sealed interface LivenessOutput {
    record Judged(long path, Verdict verdict) implements LivenessOutput {}

    /** Requests a response. An earlier probe that is still unanswered serves this purpose too. */
    record Probe(long path) implements LivenessOutput {}

    /** Asks the peer to respond after all its event loops have run. */
    record Confirm(long path) implements LivenessOutput {}

    /** The path has failed, unless its relay or its local event loop is late, or it receives more than it has so far. */
    record Abort(long path, long receiveCount) implements LivenessOutput {}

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
