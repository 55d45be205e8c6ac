package dev.starling.internal.webrtc.sctp;

/**
 * The limits of an association.
 *
 * @param remotePort the remote SCTP port from the session description
 * @param packetBytesMax the largest packet to send
 * @param windowBytes the receive window, which covers incomplete, reordered and unread messages; also the limit for
 *     unacknowledged data that is sent
 * @param messageBytesMax the largest message to receive
 * @param streamsMax the limit for streams with state in each direction, and for pending resets
 * @param silenceNs the association fails if no packet arrives for this long
 */
public record SctpConfig(
        int remotePort, int packetBytesMax, int windowBytes, int messageBytesMax, int streamsMax, long silenceNs) {
    /** The port that all WebRTC implementations use (RFC 8841 §5). */
    public static final int PORT = 5000;

    /**
     * With DTLS, TURN's channel header, UDP and IPv6, a packet of 1,188 bytes fits the minimum MTU of 1,280. Browsers
     * announce messages of 256 KiB, and consent to send expires after 30 seconds (RFC 7675 §5.1).
     */
    public static final SctpConfig DEFAULT = new SctpConfig(PORT, 1188, 1 << 20, 256 << 10, 4096, 30_000_000_000L);

    public SctpConfig {
        if (packetBytesMax < 1024 || packetBytesMax % 4 != 0 || windowBytes < 2L * messageBytesMax) {
            throw new IllegalArgumentException("the packet size must be a multiple of 4 and at least 1024, and the"
                    + " window must hold two messages, but they are " + packetBytesMax + " and " + windowBytes);
        }
    }

    /** Returns a copy with another remote port. */
    public SctpConfig remotePort(int port) {
        return new SctpConfig(port, packetBytesMax, windowBytes, messageBytesMax, streamsMax, silenceNs);
    }
}
