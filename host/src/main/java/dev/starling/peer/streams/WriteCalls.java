package dev.starling.peer.streams;

import dev.starling.peer.PeerException;

/**
 * Calls that write to a stream, while its peer is being closed: those that have begun go on, others are refused. Then the other
 * side must not take the part that it got for the whole. Under the stream's lock.
 */
final class WriteCalls {
    /** How the stream is to end. */
    enum End {
        /** When the last call is over. */
        LATER,
        /** Behind what was written. */
        WHOLE,
        /** More was to be written. */
        PARTIAL
    }

    private boolean closing;
    private boolean refused;
    private boolean endDue;
    private int underWay;

    boolean closing() {
        return closing;
    }

    /** No calls from now on. */
    void close() {
        closing = true;
    }

    /** The stream is to end now, or as soon as possible. */
    End end() {
        closing = true;
        endDue = underWay > 0;
        return endDue ? End.LATER : refused ? End.PARTIAL : End.WHOLE;
    }

    void begin() {
        if (closing) {
            refused = true;
            throw new PeerException(PeerException.Code.CLOSED, "the peer is being closed");
        }
        underWay++;
    }

    /** One is over; whether it was the last that the end has waited for. */
    boolean over() {
        return --underWay == 0 && endDue;
    }
}
