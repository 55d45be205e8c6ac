package dev.starling.swarm;

import dev.starling.mux.MultistreamMachine;
import org.jspecify.annotations.Nullable;

/** The state of one stream of a connection, from the start of its protocol negotiation. */
final class NegotiatedStream {
    final long number;
    /** The request token of an outbound stream. */
    final long token;

    final boolean outbound;
    /** The negotiation, or null once it is complete and bytes bypass it. */
    @Nullable
    MultistreamMachine negotiation;
    /** Whether the stream has been reported to the application. */
    boolean announced;
    /**
     * Whether the remote peer has sent its FIN. The application learns this only after the stream has been reported.
     */
    boolean finished;
    /** Whether our FIN is deferred until the negotiation is complete. */
    boolean finishHeld;
    /** Whether the application's StopReading is deferred until the negotiation is complete. */
    boolean stopReadingHeld;
    /** The write credit from the multiplexer that has not been passed to the application yet. */
    int writable;

    /** The time at which the negotiation fails, while the stream has no owner. */
    long deadlineNs;

    NegotiatedStream(long number, long token, boolean outbound, MultistreamMachine negotiation) {
        this.number = number;
        this.token = token;
        this.outbound = outbound;
        this.negotiation = negotiation;
    }
}
