package dev.starling.testbed;

import java.time.Duration;
import java.util.List;

/** A command to the peers of a {@link MainJob}. {@link ControlText} converts each to and from a line of text. */
public sealed interface Control {
    /** Returns whether the command is available only in the simulator. */
    default boolean simulatedOnly() {
        return this instanceof Loss || this instanceof LatencyRange;
    }

    /** {@code ping}: pings from the first peer to a random one, then from each peer to the next. */
    record PingAround() implements Control {}

    /** {@code ping FROM TO}. */
    record Ping(int from, int to) implements Control {}

    /** {@code publish FROM [TEXT]}: publishes to all peers. */
    record Publish(int from, String text) implements Control {}

    /** {@code snapshot [PEER]}: takes a snapshot of all running peers; the initiator −1 means the first peer. */
    record Snapshot(int initiator) implements Control {}

    /** {@code add}: starts one more peer, linked to up to seven others. */
    record Add() implements Control {}

    /** {@code kill N}: stops a peer. A negative number is a bootstrap node, such as −1 for {@code kill seed 1}. */
    record Kill(int peer) implements Control {}

    /** {@code cut A B}: blocks all traffic between two peers. */
    record Cut(int one, int other) implements Control {}

    /** {@code heal A B}: undoes a cut. */
    record Heal(int one, int other) implements Control {}

    /** {@code partition 0-4 | 5-9}: only peers of the same part still reach each other. */
    record Partition(List<List<Integer>> parts) implements Control {}

    /** {@code heal}: ends all cuts and partitions. */
    record HealAll() implements Control {}

    /** {@code topology SHAPE}: relinks the peers in a new topology. */
    record Shape(Topology topology) implements Control {}

    /** {@code loss SHARE}: sets the datagram loss rate, from 0 to 1. Streams retransmit lost data. */
    record Loss(double share) implements Control {}

    /** {@code latency MIN [MAX]}: sets the range of one-way latencies, which are drawn once per pair. */
    record LatencyRange(Duration min, Duration max) implements Control {}
}
