package dev.starling.internal.libp2p.datagram;

/** A record on a flow's stream. A timestamp is the sender's monotonic clock in milliseconds, modulo 2^32. */
public sealed interface FlowRecord {
    /**
     * The first record of each side.
     *
     * @param flowId the prefix of the DATAGRAM frames that this side accepts, or {@link FlowCodec#NO_FRAMES}
     */
    record Hello(int flowId, int maxDelayMs) implements FlowRecord {}

    record Ping(int timestamp) implements FlowRecord {}

    /**
     * The response to the oldest unanswered PING.
     *
     * @param delayMs the time by which that PING exceeded the path's shortest delay
     */
    record Pong(int timestamp, int delayMs) implements FlowRecord {}

    /**
     * A datagram or a part of one. It is also the content of a DATAGRAM frame.
     *
     * @param timestamp the time at which the application sent the datagram
     * @param id the datagram's number, modulo 2^16
     */
    record Fragment(int timestamp, int id, int index, int count, byte[] data) implements FlowRecord {}
}
