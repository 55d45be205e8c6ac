package dev.starling.internal.webrtc.dtls;

import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The server's side of the handshake, after any cookie exchange. */
final class ServerHandshake extends Handshake {
    private static final int SUPPORTED_VERSIONS = 43;
    private static final int EMPTY_RENEGOTIATION_INFO_SCSV = 0x00ff;
    /** The certificate types ecdsa_sign and rsa_sign. */
    private static final byte[] CERTIFICATE_TYPES = {64, 1};

    private @Nullable KeyShare share;

    ServerHandshake(DtlsCertificate certificate, List<Fingerprint> trusted, RecordLayer records) {
        super(certificate, trusted, records, HandshakeMessage.CLIENT_HELLO);
    }

    @Override
    void receive(HandshakeMessage message, RandomGenerator random) throws DtlsException {
        switch (expected) {
            case HandshakeMessage.CLIENT_HELLO -> {
                nextSequence = message.sequence();
                clientHello(accept(message), random);
                expected = HandshakeMessage.CERTIFICATE;
            }
            case HandshakeMessage.CERTIFICATE -> {
                receiveCertificate(accept(message));
                expected = HandshakeMessage.CLIENT_KEY_EXCHANGE;
            }
            case HandshakeMessage.CLIENT_KEY_EXCHANGE -> {
                byte[] remoteShare = accept(message).lastVector(1).rest();
                deriveKeys(Objects.requireNonNull(share).agree(remoteShare), false);
                expected = HandshakeMessage.CERTIFICATE_VERIFY;
            }
            case HandshakeMessage.CERTIFICATE_VERIFY -> {
                byte[] signed = transcript.toByteArray();
                remoteKey().verify(accept(message), signed);
                expected = HandshakeMessage.FINISHED;
            }
            default -> {
                receiveFinished(message, "client finished");
                sendFinished("server finished");
            }
        }
    }

    private void clientHello(StructReader body, RandomGenerator random) throws DtlsException {
        int version = body.number(2);
        clientRandom = body.slice(RANDOM_BYTES).rest();
        skipSessionId(body);
        body.vector(1); // The cookie.
        List<Integer> suites = body.vector(2).numbers(2);
        List<Integer> compressions = body.vector(1).numbers(1);
        Map<Integer, StructReader> offered = extensions(body);
        StructReader versions = offered.get(SUPPORTED_VERSIONS);
        // DTLS version numbers count downwards.
        if (version > RecordLayer.DTLS_1_2) {
            throw unsupportedVersion(version);
        }
        if (versions != null && !versions.lastVector(1).numbers(2).contains(RecordLayer.DTLS_1_2)) {
            throw new DtlsException(
                    DtlsException.PROTOCOL_VERSION,
                    "dtls-unsupported",
                    "the client requires DTLS 1.3, but only DTLS 1.2 is supported");
        }
        if (!suites.contains(ECDHE_ECDSA_AES_128_GCM) || !compressions.contains(0)) {
            throw DtlsException.unsupported("the client does not offer TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
                    + " without compression, which is the only supported cipher suite");
        }
        checkCommonExtensions(offered);
        if (!codes(offered.get(SIGNATURE_ALGORITHMS)).contains(RemoteKey.ECDSA_SHA256)) {
            throw DtlsException.unsupported("the client does not accept ECDSA signatures with SHA-256");
        }
        int group = selectGroup(offered.get(SUPPORTED_GROUPS));
        random.nextBytes(serverRandom);
        sendHello(offered, suites.contains(EMPTY_RENEGOTIATION_INFO_SCSV));
        sendCertificate();
        sendKeyExchange(group, random);
        send(
                HandshakeMessage.CERTIFICATE_REQUEST,
                new TlsStructWriter()
                        .opaque(1, CERTIFICATE_TYPES)
                        .codes(RemoteKey.SCHEMES)
                        .number(2, 0));
        send(HandshakeMessage.SERVER_HELLO_DONE, new TlsStructWriter());
    }

    private static List<Integer> codes(@Nullable StructReader extension) throws DtlsException {
        return extension == null ? List.of() : extension.lastVector(2).numbers(2);
    }

    private static List<Integer> srtpProfiles(@Nullable StructReader extension) throws DtlsException {
        if (extension == null) {
            return List.of();
        }
        List<Integer> profiles = extension.vector(2).numbers(2);
        extension.lastVector(1); // The master key identifier.
        return profiles;
    }

    private static int selectGroup(@Nullable StructReader extension) throws DtlsException {
        // A client without the extension accepts any curve (RFC 8422 §4).
        List<Integer> groups = extension == null ? List.of(KeyShare.GROUP_P256) : codes(extension);
        return KeyShare.GROUPS.stream()
                .filter(groups::contains)
                .findFirst()
                .orElseThrow(() -> DtlsException.unsupported(
                        "the client offers neither X25519 nor P-256, which are the supported groups"));
    }

    private void sendHello(Map<Integer, StructReader> offered, boolean renegotiationSignal) throws DtlsException {
        TlsStructWriter extensions =
                new TlsStructWriter().number(2, EXTENDED_MASTER_SECRET).number(2, 0);
        if (renegotiationSignal || offered.containsKey(RENEGOTIATION_INFO)) {
            extensions.number(2, RENEGOTIATION_INFO).opaque(2, new byte[1]);
        }
        if (offered.containsKey(EC_POINT_FORMATS)) {
            extensions.number(2, EC_POINT_FORMATS).opaque(2, new byte[] {1, 0});
        }
        // No media is sent, so any profile will do. pion closes a connection for which none was negotiated.
        List<Integer> profiles = srtpProfiles(offered.get(USE_SRTP));
        if (!profiles.isEmpty()) {
            byte[] selected = new TlsStructWriter()
                    .codes(profiles.subList(0, 1))
                    .number(1, 0)
                    .toArray();
            extensions.number(2, USE_SRTP).opaque(2, selected);
        }
        send(
                HandshakeMessage.SERVER_HELLO,
                new TlsStructWriter()
                        .number(2, RecordLayer.DTLS_1_2)
                        .bytes(serverRandom)
                        .opaque(1, new byte[0])
                        .number(2, ECDHE_ECDSA_AES_128_GCM)
                        .number(1, 0)
                        .opaque(2, extensions.toArray()));
    }

    private void sendKeyExchange(int group, RandomGenerator random) {
        KeyShare generated = new KeyShare(group, random);
        share = generated;
        TlsStructWriter parameters =
                new TlsStructWriter().number(1, NAMED_CURVE).number(2, group).opaque(1, generated.publicKey());
        send(HandshakeMessage.SERVER_KEY_EXCHANGE, sign(parameters, signedParameters(parameters.toArray())));
    }
}
