package dev.starling.internal.libp2p.resume;

import dev.starling.core.Bytes;

/** A frame on a carrier. Offsets count the bytes of one direction from 0, and the FIN occupies one offset, as in TCP. */
public sealed interface ResumeFrame {
    /**
     * The opener's first frame on the first carrier.
     *
     * @param timeoutMs the time for which the opener waits for a new carrier
     */
    record Open(Bytes stream, long timeoutMs) implements ResumeFrame {}

    /**
     * The opener's first frame on each later carrier.
     *
     * @param generation the number of this carrier, which lets the acceptor ignore a delayed earlier attempt
     */
    record Resume(Bytes stream, long generation, Ack ack) implements ResumeFrame {}

    /**
     * The acceptor's first frame on a carrier.
     *
     * @param timeoutMs the smaller of the two sides' timeouts
     */
    record Accept(long timeoutMs, Ack ack) implements ResumeFrame {}

    /**
     * The header of stream data, which follows it.
     *
     * @param ackRequested whether the sender needs a prompt acknowledgement to free its buffer
     * @param blocked whether this frame uses up the receiver's window
     */
    record Data(long offset, int length, boolean ackRequested, boolean blocked) implements ResumeFrame {}

    /**
     * An acknowledgement and a window update. It also serves as the heartbeat.
     *
     * @param received the offset below which everything has arrived
     * @param limit the offset up to which the other side may send data
     */
    record Ack(long received, long limit) implements ResumeFrame {}

    /** The end of one direction's data. */
    record Fin(long offset) implements ResumeFrame {}

    /** The last frame of a side. The opener retains the stream until the acceptor has closed too. */
    record Close(CloseReason reason) implements ResumeFrame {}
}
