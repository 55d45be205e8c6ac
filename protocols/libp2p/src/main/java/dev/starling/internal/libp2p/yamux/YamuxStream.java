package dev.starling.internal.libp2p.yamux;

/** The state of one yamux stream. */
final class YamuxStream {
    final long id;
    /** Whether we opened the stream. */
    final boolean outbound;

    final YamuxReceiveWindow window;
    final YamuxSendBuffer buffer;
    /** The capacity of {@link #buffer}. */
    final int bufferBytes;

    /** Whether the SYN or ACK has yet to be sent. */
    boolean openingDue = true;

    /** Whether the remote peer has acknowledged this outbound stream. */
    boolean acked;

    /** The number of bytes that the application may still write. */
    int writable;

    /** Whether the application has closed its writing half. */
    boolean finishing;

    boolean finSent;
    /** Whether the remote peer's FIN and all its data have arrived. */
    boolean finReceived;

    /** Whether the application has stopped reading. */
    boolean discarding;

    boolean removed;

    /** Whether the application has closed both halves and all written data has been sent. */
    boolean abandoned;

    /** Whether both sides have sent FIN, so that the stream remains only for its unread data. */
    boolean unreadOnly;

    private long credit = YamuxCodec.FIRST_CREDIT;

    YamuxStream(long id, boolean outbound, YamuxReceiveWindow window, YamuxSendBuffer buffer, int bufferBytes) {
        this.id = id;
        this.outbound = outbound;
        this.window = window;
        this.buffer = buffer;
        this.bufferBytes = bufferBytes;
        writable = bufferBytes;
    }

    /** Returns the remaining send window. */
    long credit() {
        return credit;
    }

    /** Applies a window update. Returns false if the window would exceed 32 bits. */
    boolean addCredit(long increment) {
        if (credit + YamuxCodec.UNUSED_CREDIT + increment > YamuxCodec.UINT32_MAX) {
            return false;
        }
        credit += increment;
        return true;
    }

    void useCredit(int bytes) {
        credit -= bytes;
    }

    /** Returns whether a Data frame or a FIN can be sent now. */
    boolean sendable() {
        return buffer.isEmpty() ? finishing && !finSent : credit > 0;
    }

    /** Returns whether data is waiting for credit from a peer that has sent its FIN and may have stopped reading. */
    boolean stalled() {
        return finReceived && credit == 0 && !buffer.isEmpty();
    }

    /** Returns whether a SYN, an ACK or a window update is due. */
    boolean controlDue() {
        return openingDue || grantDue();
    }

    boolean grantDue() {
        return !finReceived && window.grantDue();
    }

    /** Returns the free buffer space that has not yet been granted to the application. */
    int owedWritable() {
        return bufferBytes - writable - buffer.size();
    }

    /** Returns whether both sides have sent FIN and nothing is left to read. */
    boolean done() {
        return finSent && finReceived && (discarding || window.isEmpty());
    }
}
