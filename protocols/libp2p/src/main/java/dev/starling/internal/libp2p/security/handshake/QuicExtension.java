package dev.starling.internal.libp2p.security.handshake;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import java.util.List;

/**
 * The additions to a handshake that QUIC carries (RFC 9001 §8).
 *
 * @param transportParameters the content of this side's quic_transport_parameters extension
 * @param suites the cipher suites, in order of preference
 */
public record QuicExtension(Bytes transportParameters, List<CipherSuite> suites) {
    static final int TYPE = 0x39;

    private static final int EARLY_DATA = 42;
    private static final Bytes ANY_EARLY_DATA_SIZE = Bytes.fromHex("ffffffff");

    /** Returns whether a NewSessionTicket has no other limit for early data than QUIC allows (RFC 9001 §4.6.1). */
    public static boolean isValidTicket(byte[] message) throws TlsException {
        TlsStructReader in = TlsStructReader.body(message);
        in.bytes(2 * Integer.BYTES); // The lifetime, and the offset of the age.
        in.opaque(1, 0); // The nonce.
        in.opaque(2, 1); // The ticket.
        byte[] earlyData = in.extensions().get(EARLY_DATA);
        in.finish();
        return earlyData == null || ANY_EARLY_DATA_SIZE.equals(Bytes.wrap(earlyData));
    }
}
