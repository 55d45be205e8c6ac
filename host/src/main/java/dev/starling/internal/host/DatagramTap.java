package dev.starling.internal.host;

import dev.starling.core.Endpoint;

/**
 * A hook that observes and can drop the Stream Relay Protocol datagrams of a peer. Testbeds use it to visualise traffic
 * and to cut links. It runs on the peer's datagram event loop, one call at a time, and must neither block nor modify
 * the data.
 */
public interface DatagramTap {
    /**
     * Called before a datagram is sent.
     *
     * @param nowNs the nanoseconds since the world started
     * @return true to send the datagram, or false to drop it
     */
    boolean sends(long nowNs, Endpoint to, byte[] data);

    /**
     * Called when a datagram has been received.
     *
     * @param nowNs the nanoseconds since the world started
     * @param from the observed source address
     * @return true to deliver the datagram, or false to drop it
     */
    boolean receives(long nowNs, Endpoint from, byte[] data);
}
