package dev.starling.internal.libp2p.resume;

/** An input of a {@link ResumeMachine}. The driver gives each carrier a positive number that it never reuses. */
public sealed interface ResumeInput {
    /** The application has written bytes, at most {@link ResumeMachine#sendRoom}. */
    record Written(int bytes) implements ResumeInput {}

    /** The application has read or discarded bytes. */
    record Consumed(int bytes) implements ResumeInput {}

    /** The application has finished writing. */
    record Finish() implements ResumeInput {}

    /**
     * The application has finished writing and reading. Once its data is acknowledged, the other side has this long to finish too.
     */
    record Release(long lingerNs) implements ResumeInput {}

    /** Ends the stream without delivering the remaining data, and notifies the other side. */
    record Abort(CloseReason reason) implements ResumeInput {}

    /** Ends the stream at once, without notifying the other side. */
    record Abandon(CloseReason reason) implements ResumeInput {}

    /** The opener's driver has opened a carrier. The current one stays in use until the acceptor responds on the new one. */
    record Attach(long carrier) implements ResumeInput {}

    /** A frame has arrived. An OPEN or RESUME frame gives the acceptor a new carrier. */
    record Received(long carrier, ResumeFrame frame) implements ResumeInput {}

    /** Requests the next frame that is due on a carrier, of at most this many bytes including data. */
    record Poll(long carrier, int roomBytes) implements ResumeInput {}

    /** A carrier has ended. */
    record Lost(long carrier) implements ResumeInput {}

    /** Reports whether the path of the current carrier is silent, which counts as waiting. */
    record Silence(boolean silent) implements ResumeInput {}

    /** Requests a frame that shows the other side that the path works. */
    record Heartbeat() implements ResumeInput {}

    /** The machine's deadline has been reached. */
    record Tick() implements ResumeInput {}
}
