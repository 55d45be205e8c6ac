package dev.starling.peer.flow;

/** The state that a protocol and its stream share about the message that is being written. This class is thread-safe. */
public final class OutgoingMessage {
    /** Implemented by the host's streams. */
    public interface Source {
        OutgoingMessage outgoing();
    }

    private volatile boolean unfinished;
    private volatile Runnable progress = () -> {};

    /** Returns the state of a stream. It has no effect on a stream that is not a {@link Source}. */
    public static OutgoingMessage of(AutoCloseable stream) {
        return stream instanceof Source source ? source.outgoing() : new OutgoingMessage();
    }

    /** While this is set, closing the peer resets the stream, because a FIN could make the message look complete. */
    public void setUnfinished(boolean unfinished) {
        this.unfinished = unfinished;
    }

    public boolean isUnfinished() {
        return unfinished;
    }

    /** Sets a listener that runs on the writer's thread whenever the stream has accepted a part of a write. */
    public void onProgress(Runnable listener) {
        progress = listener;
    }

    public void progressed() {
        progress.run();
    }
}
