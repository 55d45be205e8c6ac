package dev.starling.internal.host.faults;

/** Decides whether a step of a simulated peer's stream fails. It is called on the event loop of the stream's connection. */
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

    Outcome attempt(StreamStep step, String protocol);
}
