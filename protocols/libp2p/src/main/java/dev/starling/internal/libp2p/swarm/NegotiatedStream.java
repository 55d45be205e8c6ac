package dev.starling.internal.libp2p.swarm;

import dev.starling.internal.libp2p.yamux.MultistreamMachine;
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
    /** The number of the remote peer's proposals that were refused. */
    int refusals;
    /** Whether the remote peer's FIN has arrived during the negotiation. */
    boolean remoteFinished;
    /** Whether the stream has been reported to the application. */
    boolean announced;
    /** Whether the application has closed the stream for writing during the negotiation. */
    boolean writeClosed;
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
