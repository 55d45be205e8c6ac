package dev.starling.internal.host;

import dev.starling.core.Endpoint;

/**
 * A hook that adds artificial latency to a peer's inbound traffic, for testbeds whose peers share one machine.
 * Datagrams are delayed individually, and the bytes of a connection stay in order. The methods are called on event
 * loops, so they must be thread-safe and must not block.
 */
public interface PathDelay {
    /** Returns the delay in nanoseconds for traffic from an endpoint, or 0 for no delay. */
    long delayNs(Endpoint from);

    /**
     * Called when the peer has dialed a connection.
     *
     * @param local the local endpoint, which the remote peer sees as the source of that connection
     */
    void began(Endpoint local);
}
