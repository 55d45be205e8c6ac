package dev.starling.internal.libp2p.swarm;

import java.nio.ByteBuffer;

/**
 * Records the first bytes that the remote peer sends on a new connection. If they are not multistream-select, they
 * often reveal the actual protocol, and thus what is wrong with the address.
 */
final class ProtocolSniffer {
    private static final int COUNT = 5;
    /** The "HTTP/" that begins a response. */
    private static final long HTTP_RESPONSE = 0x48_54_54_50_2FL;
    /** The "GET /" that begins a request. */
    private static final long HTTP_REQUEST = 0x47_45_54_20_2FL;
    /** A TLS record's type and the first byte of its version (RFC 8446 §5.1). */
    private static final long TLS_ALERT = 0x15_03;

    private static final long TLS_HANDSHAKE = 0x16_03;

    private long bytes;
    private int count;

    void observe(ByteBuffer data) {
        for (int i = data.position(); i < data.limit() && count < COUNT; i++) {
            bytes = (bytes << 8) | (data.get(i) & 0xff);
            count++;
        }
    }

    /**
     * Returns a more specific explanation of why no security protocol was negotiated, if the bytes allow one.
     *
     * @param reason the failure reason from the negotiation
     * @param dialer whether we dialed the connection
     */
    String explain(String reason, boolean dialer) {
        if (count == 0) {
            return dialer ? reason + "; the port may use another protocol, such as WebSocket (/ws)" : reason;
        }
        if (count < COUNT) {
            return reason;
        }
        long record = bytes >> (8 * (COUNT - 2));
        if (record == TLS_ALERT || record == TLS_HANDSHAKE) {
            return dialer
                    ? "the remote port speaks TLS; try appending /tls/ws to the address"
                    : "the remote peer speaks TLS, as if it had dialed a /tls/ws"
                            + " address, but this listener is not /tls/ws";
        }
        if (bytes == HTTP_RESPONSE) {
            return "the remote port speaks HTTP; try appending /ws to the address";
        }
        if (bytes == HTTP_REQUEST) {
            return "the remote peer speaks HTTP, as if it had dialed a /ws address, but this listener is not /ws";
        }
        return reason;
    }
}
