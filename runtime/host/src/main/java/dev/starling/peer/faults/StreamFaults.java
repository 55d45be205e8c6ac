package dev.starling.peer.faults;

/** Decides whether a step of a stream fails. Only a simulated event loop implements this, and it is called on that loop. */
public interface StreamFaults {
    /** The steps of a stream that can fail. */
    enum StreamStep {
        /** An outbound stream is about to reach the code that has requested it. */
        OPEN,
        /** An inbound stream is about to reach its handler. */
        HANDLER,
        /** Data or a FIN is about to reach the stream's reader. */
        MESSAGE
    }

    /** The effect of a fault on a step. */
    enum Outcome {
        PROCEED,
        FAIL,
        FAIL_WITH_CONNECTION
    }

    /** Returns whether a test follows the steps of this peer. */
    boolean isActive();

    Outcome attempt(StreamStep step, String protocol);
}
