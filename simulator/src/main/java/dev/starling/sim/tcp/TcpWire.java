package dev.starling.sim.tcp;

import dev.starling.core.Endpoint;
import dev.starling.sim.time.VirtualTime;

/** What carries the segments of connections, and says where each is next. */
public interface TcpWire {
    VirtualTime time();

    TcpNumbers model();

    /** Payload of a segment that a host sends. */
    int segmentBytes(TcpPlace host);

    /** The most that a host sends at once, in whole segments, where its window would like to send so much. */
    int flightBytes(TcpPlace host, long wanted);

    /** One way from a host to another, without queues and jitter. */
    long oneWayNs(TcpPlace from, TcpPlace to);

    /** Whether two hosts lie in separated parts of the network. */
    boolean cut(TcpPlace one, TcpPlace other);

    /** Sends a segment; returns when its last bit has left the host. */
    long send(Segment segment);

    /** A segment has come to the far end of its path. */
    void arrives(Segment segment);

    /** It has left the queue there. */
    void inwards(Segment segment);

    /** It is at the host. */
    void deliver(Segment segment, TcpPlace host, Endpoint from, Endpoint to);

    /** A listener has no room for whoever it came from. */
    void loseInQueue(Segment segment);
}
