package dev.starling.internal.simulator.tcp;

import dev.starling.core.Endpoint;
import dev.starling.internal.simulator.time.VirtualTime;

/** The network that carries the segments of simulated TCP connections. */
public interface TcpNetwork {
    VirtualTime time();

    TcpParameters model();

    /** Returns the payload size of a host's segments. */
    int segmentBytes(TcpNode host);

    /** Returns the maximum flight size of a host, in whole segments, if its window would allow {@code wanted} bytes. */
    int flightBytes(TcpNode host, long wanted);

    /** Returns the one-way latency between two hosts, without queueing and jitter. */
    long oneWayNs(TcpNode from, TcpNode to);

    /** Returns whether a partition separates two hosts. */
    boolean isPartitioned(TcpNode one, TcpNode other);

    /** Sends a segment and returns the time at which its last bit leaves the host. */
    long send(TcpSegment segment);

    /** Handles a segment at the end of its path. */
    void arrives(TcpSegment segment);

    /** Handles a segment that has left the downlink's queue. */
    void inwards(TcpSegment segment);

    /** Delivers a segment to its host. */
    void deliver(TcpSegment segment, TcpNode host, Endpoint from, Endpoint to);

    /** Drops a SYN because the listener's backlog is full. */
    void loseInQueue(TcpSegment segment);
}
