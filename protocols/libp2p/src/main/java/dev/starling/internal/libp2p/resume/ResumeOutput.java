package dev.starling.internal.libp2p.resume;

/** An output of a {@link ResumeMachine}. */
public sealed interface ResumeOutput {
    /** Frames are due on a carrier, so the driver must {@link ResumeInput.Poll} it until a poll sends nothing. */
    record Wake(long carrier) implements ResumeOutput {}

    /** A frame for the carrier that is being polled. The driver appends the data of a DATA frame. */
    record Send(ResumeFrame frame) implements ResumeOutput {}

    /** The last bytes of the DATA frame that is being handled are new. Those before them have arrived earlier. */
    record Deliver(int bytes) implements ResumeOutput {}

    /** The other side has finished writing, and all its data has been delivered. */
    record Finished() implements ResumeOutput {}

    /** The data below this offset will not be sent again. */
    record Acknowledged(long offset) implements ResumeOutput {}

    /**
     * The machine has stopped using a carrier.
     *
     * @param graceful true if the frames that were sent must still arrive, and false to reset the carrier
     */
    record Drop(long carrier, boolean graceful) implements ResumeOutput {}

    /** The stream has ended. No output follows this one. */
    record Ended(CloseReason reason) implements ResumeOutput {}
}
