package dev.starling.internal.webrtc.dtls;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * The stateless cookie exchange of a server (RFC 6347 §4.2.1). A cookie binds the client's address and random value to
 * a period of time. Only the first fragment of a hello is needed, so a fragmented hello takes no memory either.
 */
public final class DtlsCookies {
    private static final int COOKIE_BYTES = 20;
    /** A cookie is valid in the period in which it was issued, and in the next one. */
    private static final long PERIOD_NS = 60_000_000_000L;

    /** The result of examining a datagram from an unknown address. */
    public sealed interface Verdict {
        /** The datagram does not start with the first fragment of a ClientHello. */
        record NoHello() implements Verdict {}

        /** The hello has no valid cookie. The response is never longer than the hello. */
        record Challenge(byte[] response) implements Verdict {}

        /** The client receives datagrams at its address. The numbers are those of its record and its hello. */
        record Verified(long recordSequence, int messageSequence) implements Verdict {}
    }

    private final byte[] secret = new byte[32];

    /** Creates the exchange with a new secret. */
    public DtlsCookies(RandomGenerator random) {
        random.nextBytes(secret);
    }

    /** Examines a datagram from an address that has no connection. */
    public Verdict examine(Endpoint from, byte[] datagram, long nowNs) {
        try {
            StructReader in = new StructReader(datagram);
            int contentType = in.number(1);
            in.number(2);
            int epoch = in.number(2);
            long recordSequence = ((long) in.number(3) << 24) | in.number(3);
            StructReader record = in.vector(2);
            int type = record.number(1);
            record.number(3);
            int messageSequence = record.number(2);
            int offset = record.number(3);
            if (contentType != RecordLayer.HANDSHAKE
                    || epoch != 0
                    || type != HandshakeMessage.CLIENT_HELLO
                    || offset != 0) {
                return new Verdict.NoHello();
            }
            StructReader hello = record.vector(3);
            hello.number(2);
            byte[] random = hello.slice(Handshake.RANDOM_BYTES).rest();
            hello.vector(1);
            byte[] presented = hello.vector(1).rest();
            byte[] current = cookie(from, random, nowNs / PERIOD_NS);
            if (MessageDigest.isEqual(presented, current)
                    || MessageDigest.isEqual(presented, cookie(from, random, nowNs / PERIOD_NS - 1))) {
                return new Verdict.Verified(recordSequence, messageSequence);
            }
            return new Verdict.Challenge(helloVerifyRequest(recordSequence, messageSequence, current));
        } catch (DtlsException truncated) {
            return new Verdict.NoHello();
        }
    }

    private byte[] cookie(Endpoint from, byte[] random, long period) {
        byte[] bound = new TlsStructWriter()
                .number(8, period)
                .opaque(1, from.ip().toArray())
                .number(2, from.port())
                .toArray();
        return Arrays.copyOf(Hashes.hmacSha256(secret, bound, random), COOKIE_BYTES);
    }

    private static byte[] helloVerifyRequest(long recordSequence, int messageSequence, byte[] cookie) {
        // The RFC prescribes version 1.0 in this message, whichever version is negotiated afterwards.
        byte[] body = new TlsStructWriter()
                .number(2, RecordLayer.DTLS_1_0)
                .opaque(1, cookie)
                .toArray();
        byte[] message = new HandshakeMessage(HandshakeMessage.HELLO_VERIFY_REQUEST, messageSequence, body).encoded();
        return RecordLayer.plain(RecordLayer.HANDSHAKE, RecordLayer.DTLS_1_0, recordSequence, message);
    }
}
