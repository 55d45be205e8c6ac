package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.SECOND;

/**
 * The limits on concurrent inbound handshakes. A source is an IPv4 address or an IPv6 /64.
 *
 * @param retryFrom the number from which clients must validate their addresses with a Retry
 * @param retryFromPerSource the same for one source
 * @param max the number from which clients are refused
 * @param maxPerSource the same for one source
 * @param timeoutNs the time limit for a handshake in either direction, which a server with spare slots extends, and the lifetime of a
 *     Retry token
 */
public record HandshakeLimits(int retryFrom, int retryFromPerSource, int max, int maxPerSource, long timeoutNs) {
    public static final HandshakeLimits DEFAULT = new HandshakeLimits(64, 8, 512, 64, 10 * SECOND);
}
