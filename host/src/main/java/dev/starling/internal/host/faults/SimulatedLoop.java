package dev.starling.internal.host.faults;

import dev.starling.peer.protocol.LinkLoop;

/** The event loop of a simulated peer, which decides whether a step of a stream fails. Call these methods on that loop. */
public interface SimulatedLoop extends LinkLoop {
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
