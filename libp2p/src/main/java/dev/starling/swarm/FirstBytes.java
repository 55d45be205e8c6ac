package dev.starling.swarm;

import java.nio.ByteBuffer;

/**
 * What the other side of a new connection says first. Where that is no multistream-select it often tells what is spoken
 * instead, and so what is wrong with the address.
 */
final class FirstBytes {
    private static final int COUNT = 5;
    /** "HTTP/" of an answer. */
    private static final long HTTP_ANSWER = 0x48_54_54_50_2FL;
    /** "GET /" of a request. */
    private static final long HTTP_REQUEST = 0x47_45_54_20_2FL;
    /** A TLS record's type and the first byte of its version (RFC 8446 §5.1). */
    private static final long TLS_ALERT = 0x15_03;

    private static final long TLS_HANDSHAKE = 0x16_03;

    private long bytes;
    private int count;

    void note(ByteBuffer data) {
        for (int i = data.position(); i < data.limit() && count < COUNT; i++) {
            bytes = (bytes << 8) | (data.get(i) & 0xff);
            count++;
        }
    }

    /**
     * Why no security protocol was agreed on.
     *
     * @param reason what the negotiation says
     * @param dialer whether the address is one that was dialed here
     */
    String explain(String reason, boolean dialer) {
        if (count == 0) {
            return dialer ? reason + "; it may speak something else there, such as WebSocket (/ws)" : reason;
        }
        if (count < COUNT) {
            return reason;
        }
        long record = bytes >> (8 * (COUNT - 2));
        if (record == TLS_ALERT || record == TLS_HANDSHAKE) {
            return dialer
                    ? "TLS is spoken there: the address may want /tls/ws at its end"
                    : "the other side speaks TLS, as it does with an address that ends with /tls/ws; here it has none of these";
        }
        if (bytes == HTTP_ANSWER) {
            return "HTTP is spoken there: the address may want /ws at its end";
        }
        if (bytes == HTTP_REQUEST) {
            return "the other side speaks HTTP, as it does with an address that ends with /ws; here it has no /ws";
        }
        return reason;
    }
}
