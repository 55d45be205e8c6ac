package dev.starling.internal.host.libp2p.stream;

import dev.starling.peer.PeerException;

/**
 * Tracks the write calls on a stream during shutdown. Calls in progress continue and new ones are refused. If one was
 * refused, the stream must be reset, so that the remote peer does not mistake partial data for the whole. Guarded by
 * the stream's lock.
 */
public final class InFlightWrites {
    /** The way in which the stream must end. */
    public enum End {
        /** Wait until the last write call has returned. */
        LATER,
        /** Close the stream after the written data. */
        WHOLE,
        /** Reset the stream, because a write was refused or a message is unfinished. */
        PARTIAL
    }

    private boolean closing;
    private boolean refused;
    private boolean endDue;
    private int inFlight;

    public boolean closing() {
        return closing;
    }

    /** Refuses further write calls. */
    public void close() {
        closing = true;
    }

    /** Requests the end of the stream and returns how it must end. */
    public End end(boolean unfinishedMessage) {
        closing = true;
        endDue = inFlight > 0;
        return endDue ? End.LATER : refused || unfinishedMessage ? End.PARTIAL : End.WHOLE;
    }

    public void begin() {
        if (closing) {
            refused = true;
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is being closed, so this write was not sent");
        }
        inFlight++;
    }

    /** Records that a call has returned. Returns whether the stream can now end. */
    public boolean finish() {
        return --inFlight == 0 && endDue;
    }
}
