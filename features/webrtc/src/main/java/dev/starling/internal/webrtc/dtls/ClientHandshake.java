package dev.starling.internal.webrtc.dtls;

import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The client's side of the handshake. */
final class ClientHandshake extends Handshake {
    private static final List<Integer> SUITES = List.of(ECDHE_ECDSA_AES_128_GCM, ECDHE_RSA_AES_128_GCM);
    /** No media is sent, but pion closes a connection for which no SRTP profile was negotiated (RFC 5764 §4.1.2). */
    private static final List<Integer> SRTP_PROFILES = List.of(0x0007, 0x0001);

    private static final List<Integer> OFFERED_EXTENSIONS = List.of(
            SUPPORTED_GROUPS,
            EC_POINT_FORMATS,
            SIGNATURE_ALGORITHMS,
            USE_SRTP,
            EXTENDED_MASTER_SECRET,
            RENEGOTIATION_INFO);

    private static final int COOKIE_EXCHANGES_MAX = 3;

    private int cookieExchanges;
    private int suite;
    private int group;
    private byte[] serverKeyShare = {};

    ClientHandshake(DtlsCertificate certificate, List<Fingerprint> trusted, RecordLayer records) {
        super(certificate, trusted, records, HandshakeMessage.SERVER_HELLO);
    }

    @Override
    void start(RandomGenerator random) {
        random.nextBytes(clientRandom);
        sendHello(new byte[0]);
    }

    private void sendHello(byte[] cookie) {
        TlsStructWriter extensions = new TlsStructWriter()
                .number(2, SUPPORTED_GROUPS)
                .opaque(2, new TlsStructWriter().codes(KeyShare.GROUPS).toArray())
                .number(2, EC_POINT_FORMATS)
                .opaque(2, new byte[] {1, 0})
                .number(2, SIGNATURE_ALGORITHMS)
                .opaque(2, new TlsStructWriter().codes(RemoteKey.SCHEMES).toArray())
                .number(2, USE_SRTP)
                .opaque(
                        2,
                        new TlsStructWriter().codes(SRTP_PROFILES).number(1, 0).toArray())
                .number(2, EXTENDED_MASTER_SECRET)
                .opaque(2, new byte[0])
                .number(2, RENEGOTIATION_INFO)
                .opaque(2, new byte[1]);
        // A hello that was answered with a cookie is not part of the transcript (RFC 6347 §4.2.6).
        transcript.reset();
        send(
                HandshakeMessage.CLIENT_HELLO,
                new TlsStructWriter()
                        .number(2, RecordLayer.DTLS_1_2)
                        .bytes(clientRandom)
                        .opaque(1, new byte[0])
                        .opaque(1, cookie)
                        .codes(SUITES)
                        .opaque(1, new byte[1])
                        .opaque(2, extensions.toArray()));
    }

    @Override
    void receive(HandshakeMessage message, RandomGenerator random) throws DtlsException {
        if (message.type() == HandshakeMessage.HELLO_REQUEST) {
            // A client ignores it during a handshake, and it is not part of the transcript (RFC 5246 §7.4.1.1).
            new StructReader(message.body()).finish();
            return;
        }
        if (message.type() == HandshakeMessage.HELLO_VERIFY_REQUEST
                && expected == HandshakeMessage.SERVER_HELLO
                && cookieExchanges++ < COOKIE_EXCHANGES_MAX) {
            StructReader body = new StructReader(message.body());
            body.number(2);
            sendHello(body.lastVector(1).rest());
            return;
        }
        switch (expected) {
            case HandshakeMessage.SERVER_HELLO -> serverHello(accept(message));
            case HandshakeMessage.CERTIFICATE -> serverCertificate(accept(message));
            case HandshakeMessage.SERVER_KEY_EXCHANGE -> serverKeyExchange(accept(message));
            case HandshakeMessage.CERTIFICATE_REQUEST -> certificateRequest(accept(message));
            case HandshakeMessage.SERVER_HELLO_DONE -> {
                accept(message).finish();
                sendKeyExchange(random);
            }
            default -> receiveFinished(message, "server finished");
        }
    }

    private void serverHello(StructReader body) throws DtlsException {
        int version = body.number(2);
        if (version != RecordLayer.DTLS_1_2) {
            throw unsupportedVersion(version);
        }
        serverRandom = body.slice(RANDOM_BYTES).rest();
        skipSessionId(body);
        suite = body.number(2);
        if (!SUITES.contains(suite) || body.number(1) != 0) {
            throw DtlsException.illegal("the server selected the cipher suite 0x" + Integer.toHexString(suite)
                    + " or compression, but only ECDHE with AES-128-GCM and no compression is supported");
        }
        checkExtensions(extensions(body));
        expected = HandshakeMessage.CERTIFICATE;
    }

    /** Checks that the server has selected only what was offered (RFC 5246 §7.4.1.4, RFC 5764 §4.1.1). */
    private static void checkExtensions(Map<Integer, StructReader> extensions) throws DtlsException {
        checkCommonExtensions(extensions);
        if (!OFFERED_EXTENSIONS.containsAll(extensions.keySet())) {
            throw new DtlsException(
                    DtlsException.UNSUPPORTED_EXTENSION,
                    "dtls-unsupported",
                    "the server sent an extension that was not offered");
        }
        StructReader srtp = extensions.get(USE_SRTP);
        if (srtp != null) {
            List<Integer> profiles = srtp.vector(2).numbers(2);
            if (srtp.lastVector(1).hasMore() || profiles.size() != 1 || !SRTP_PROFILES.containsAll(profiles)) {
                throw DtlsException.illegal(
                        "the server selected an SRTP profile or key identifier that was not offered");
            }
        }
    }

    private void serverCertificate(StructReader body) throws DtlsException {
        receiveCertificate(body);
        if ((remoteKey().scheme() == RemoteKey.ECDSA_SHA256) != (suite == ECDHE_ECDSA_AES_128_GCM)) {
            throw DtlsException.unsupported("the server's certificate does not match its cipher suite");
        }
        expected = HandshakeMessage.SERVER_KEY_EXCHANGE;
    }

    private void serverKeyExchange(StructReader body) throws DtlsException {
        int curveType = body.number(1);
        group = body.number(2);
        if (curveType != NAMED_CURVE || !KeyShare.GROUPS.contains(group)) {
            throw DtlsException.illegal(
                    "the server selected the group " + group + ", but only X25519 and P-256 are supported");
        }
        serverKeyShare = body.vector(1).rest();
        byte[] parameters = new TlsStructWriter()
                .number(1, curveType)
                .number(2, group)
                .opaque(1, serverKeyShare)
                .toArray();
        remoteKey().verify(body, signedParameters(parameters));
        expected = HandshakeMessage.CERTIFICATE_REQUEST;
    }

    private void certificateRequest(StructReader body) throws DtlsException {
        body.vector(1);
        List<Integer> schemes = body.vector(2).numbers(2);
        body.lastVector(2); // The certificate authorities.
        if (!schemes.contains(RemoteKey.ECDSA_SHA256)) {
            throw DtlsException.unsupported("the server does not accept ECDSA signatures with SHA-256");
        }
        expected = HandshakeMessage.SERVER_HELLO_DONE;
    }

    private void sendKeyExchange(RandomGenerator random) throws DtlsException {
        KeyShare share = new KeyShare(group, random);
        byte[] premasterSecret = share.agree(serverKeyShare);
        sendCertificate();
        send(HandshakeMessage.CLIENT_KEY_EXCHANGE, new TlsStructWriter().opaque(1, share.publicKey()));
        deriveKeys(premasterSecret, true);
        send(HandshakeMessage.CERTIFICATE_VERIFY, sign(new TlsStructWriter(), transcript.toByteArray()));
        sendFinished("client finished");
        expected = HandshakeMessage.FINISHED;
    }
}
