package dev.starling.sim.tcp;

import dev.starling.core.Endpoint;
import dev.starling.sim.time.VirtualTime;

/** The network that carries the segments of simulated TCP connections. */
public interface TcpWire {
    VirtualTime time();

    TcpNumbers model();

    /** Returns the payload size of a host's segments. */
    int segmentBytes(TcpPlace host);

    /** Returns the maximum flight size of a host, in whole segments, if its window would allow {@code wanted} bytes. */
    int flightBytes(TcpPlace host, long wanted);

    /** Returns the one-way latency between two hosts, without queueing and jitter. */
    long oneWayNs(TcpPlace from, TcpPlace to);

    /** Returns whether a partition separates two hosts. */
    boolean cut(TcpPlace one, TcpPlace other);

    /** Sends a segment and returns the time at which its last bit leaves the host. */
    long send(Segment segment);

    /** Handles a segment at the end of its path. */
    void arrives(Segment segment);

    /** Handles a segment that has left the downlink's queue. */
    void inwards(Segment segment);

    /** Delivers a segment to its host. */
    void deliver(Segment segment, TcpPlace host, Endpoint from, Endpoint to);

    /** Drops a SYN because the listener's backlog is full. */
    void loseInQueue(Segment segment);
}
