package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.quic.crypto.AeadLimits;
import dev.starling.internal.quic.stream.StreamLimits;
import dev.starling.internal.quic.wire.PacketHeader;
import java.util.List;

/** The settings of an endpoint, which must not change once it exists. */
public final class QuicConfig {
    /** The largest datagram that is sent: an Ethernet frame less the headers of IPv6 and UDP. */
    public static final int SEND_BYTES_MAX = 1452;

    /** The size that every path carries. */
    public static final int SEND_BYTES_MIN = PacketHeader.BASE_DATAGRAM_BYTES;

    /** The largest datagram that is received. */
    public static final int RECEIVE_BYTES_MAX = 1500;

    StreamLimits streams = StreamLimits.DEFAULT;
    HandshakeLimits handshakes = HandshakeLimits.DEFAULT;
    AeadLimits aead = AeadLimits.DEFAULT;
    List<CipherSuite> suites = List.of(CipherSuite.values());
    long idleTimeoutNs = 30 * SECOND;
    boolean keepAlive = true;
    int datagramBytesMax = SEND_BYTES_MAX;
    int connectionsMax = 65_536;

    /** Tests clear this to stand in for another implementation. */
    public boolean identifiesAsStarling = true;

    public QuicConfig streams(StreamLimits value) {
        streams = value;
        return this;
    }

    public QuicConfig handshakes(HandshakeLimits value) {
        handshakes = value;
        return this;
    }

    public QuicConfig aead(AeadLimits value) {
        aead = value;
        return this;
    }

    /** Sets the cipher suites, in order of preference. */
    public QuicConfig suites(CipherSuite... value) {
        suites = List.of(value);
        return this;
    }

    public QuicConfig idleTimeoutNs(long value) {
        idleTimeoutNs = value;
        return this;
    }

    public QuicConfig keepAlive(boolean value) {
        keepAlive = value;
        return this;
    }

    /** Sets the number of connections from which clients are refused. */
    public QuicConfig connectionsMax(int value) {
        connectionsMax = value;
        return this;
    }
}
