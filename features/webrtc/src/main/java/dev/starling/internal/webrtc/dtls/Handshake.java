package dev.starling.internal.webrtc.dtls;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The part of the handshake that both roles share: the transcript, the certificates and the key schedule. */
abstract sealed class Handshake permits ClientHandshake, ServerHandshake {
    static final int ECDHE_ECDSA_AES_128_GCM = 0xc02b;
    static final int ECDHE_RSA_AES_128_GCM = 0xc02f;
    static final int RANDOM_BYTES = 32;
    static final int NAMED_CURVE = 3;

    static final int SUPPORTED_GROUPS = 10;
    static final int EC_POINT_FORMATS = 11;
    static final int SIGNATURE_ALGORITHMS = 13;
    static final int USE_SRTP = 14;
    static final int EXTENDED_MASTER_SECRET = 23;
    static final int RENEGOTIATION_INFO = 0xff01;

    /** The value of {@link #expected} after the last message. */
    static final int DONE = -1;

    private static final int SESSION_ID_BYTES_MAX = 32;
    private static final int UNCOMPRESSED = 0;
    private static final int MASTER_SECRET_BYTES = 48;
    private static final int VERIFY_DATA_BYTES = 12;

    final DtlsCertificate certificate;
    final ByteArrayOutputStream transcript = new ByteArrayOutputStream();
    byte[] clientRandom = new byte[RANDOM_BYTES];
    byte[] serverRandom = new byte[RANDOM_BYTES];
    /** The type of the next message. */
    int expected;

    int nextSequence;

    private final List<Fingerprint> trusted;
    private final RecordLayer records;
    private final List<HandshakeMessage> outbox = new ArrayList<>();
    private byte[] masterSecret = {};
    private Bytes remoteCertificate = Bytes.EMPTY;
    private @Nullable RemoteKey remoteKey;

    Handshake(DtlsCertificate certificate, List<Fingerprint> trusted, RecordLayer records, int expected) {
        this.certificate = certificate;
        this.trusted = List.copyOf(trusted);
        this.records = records;
        this.expected = expected;
    }

    /** Sends the first flight, if this role has one. */
    void start(RandomGenerator random) {}

    /** Handles the next message. The implementation adds it to the transcript. */
    abstract void receive(HandshakeMessage message, RandomGenerator random) throws DtlsException;

    /** Returns the messages that were sent since the last call. */
    final List<HandshakeMessage> takeFlight() {
        List<HandshakeMessage> flight = List.copyOf(outbox);
        outbox.clear();
        return flight;
    }

    final void send(int type, TlsStructWriter body) {
        HandshakeMessage message = new HandshakeMessage(type, nextSequence++, body.toArray());
        transcript.writeBytes(message.encoded());
        outbox.add(message);
    }

    /** Checks the type of a message, adds it to the transcript, and returns its body. */
    final StructReader accept(HandshakeMessage message) throws DtlsException {
        if (message.type() != expected) {
            boolean certificateMissing =
                    expected == HandshakeMessage.CERTIFICATE || expected == HandshakeMessage.CERTIFICATE_REQUEST;
            throw new DtlsException(
                    DtlsException.UNEXPECTED_MESSAGE,
                    "dtls-unexpected",
                    "expected the DTLS handshake message " + expected + ", but received " + message.type()
                            + (certificateMissing ? "; WebRTC requires certificates on both sides" : ""));
        }
        transcript.writeBytes(message.encoded());
        return new StructReader(message.body());
    }

    /** Reads the extensions that may end a hello. */
    static Map<Integer, StructReader> extensions(StructReader hello) throws DtlsException {
        Map<Integer, StructReader> all = new HashMap<>();
        StructReader list = hello.hasMore() ? hello.vector(2) : hello;
        while (list.hasMore()) {
            int type = list.number(2);
            if (all.put(type, list.vector(2)) != null) {
                throw DtlsException.malformed("a hello repeats the extension " + type);
            }
        }
        hello.finish();
        return all;
    }

    static void skipSessionId(StructReader hello) throws DtlsException {
        if (hello.vector(1).rest().length > SESSION_ID_BYTES_MAX) {
            throw DtlsException.malformed("a session id has more than " + SESSION_ID_BYTES_MAX + " bytes");
        }
    }

    /** Checks the extensions that have the same rules in both hellos (RFC 7627 §5.2, RFC 5746 §3.4 and §3.6, RFC 8422 §5.1.2). */
    static void checkCommonExtensions(Map<Integer, StructReader> extensions) throws DtlsException {
        StructReader extendedMasterSecret = extensions.get(EXTENDED_MASTER_SECRET);
        if (extendedMasterSecret == null) {
            throw DtlsException.unsupported(
                    "the remote peer does not use the extended master secret (RFC 7627), which is required");
        }
        extendedMasterSecret.finish();
        StructReader renegotiation = extensions.get(RENEGOTIATION_INFO);
        if (renegotiation != null && renegotiation.lastVector(1).hasMore()) {
            throw DtlsException.unsupported("the remote peer takes the first handshake for a renegotiation");
        }
        StructReader formats = extensions.get(EC_POINT_FORMATS);
        if (formats != null && !formats.lastVector(1).numbers(1).contains(UNCOMPRESSED)) {
            throw DtlsException.illegal("the remote peer does not accept uncompressed points");
        }
    }

    static DtlsException unsupportedVersion(int version) {
        return new DtlsException(
                DtlsException.PROTOCOL_VERSION,
                "dtls-unsupported",
                "the remote peer needs the DTLS version 0x" + Integer.toHexString(version)
                        + ", but only DTLS 1.2 is supported");
    }

    final void sendCertificate() {
        byte[] chain = new TlsStructWriter()
                .opaque(3, certificate.der().backingArray())
                .toArray();
        send(HandshakeMessage.CERTIFICATE, new TlsStructWriter().opaque(3, chain));
    }

    final void receiveCertificate(StructReader body) throws DtlsException {
        StructReader chain = body.lastVector(3);
        if (!chain.hasMore()) {
            throw new DtlsException(
                    DtlsException.HANDSHAKE_FAILURE, "dtls-no-certificate", "the remote peer sent no certificate");
        }
        Bytes leaf = Bytes.wrap(chain.vector(3).rest());
        while (chain.hasMore()) {
            chain.vector(3);
        }
        if (!trusted.isEmpty() && trusted.stream().noneMatch(fingerprint -> fingerprint.matches(leaf))) {
            throw new DtlsException(
                    DtlsException.BAD_CERTIFICATE,
                    "dtls-wrong-certificate",
                    "the remote certificate has the fingerprint " + Fingerprint.of(leaf) + ", not "
                            + trusted.getFirst());
        }
        remoteKey = RemoteKey.of(leaf.backingArray());
        remoteCertificate = leaf;
    }

    final Bytes remoteCertificate() {
        return remoteCertificate;
    }

    final RemoteKey remoteKey() {
        return Objects.requireNonNull(remoteKey);
    }

    /** Appends a digitally-signed structure. */
    final TlsStructWriter sign(TlsStructWriter out, byte[] signed) {
        return out.number(2, RemoteKey.ECDSA_SHA256).opaque(2, certificate.sign(signed));
    }

    /** Returns the bytes that the signature of a ServerKeyExchange covers. */
    final byte[] signedParameters(byte[] parameters) {
        return new TlsStructWriter()
                .bytes(clientRandom)
                .bytes(serverRandom)
                .bytes(parameters)
                .toArray();
    }

    /** Derives the keys. The transcript must end with ClientKeyExchange (RFC 7627 §4). */
    final void deriveKeys(byte[] premasterSecret, boolean client) {
        masterSecret = prf(premasterSecret, "extended master secret", transcriptHash(), MASTER_SECRET_BYTES);
        byte[] randoms =
                new TlsStructWriter().bytes(serverRandom).bytes(clientRandom).toArray();
        records.installKeys(prf(masterSecret, "key expansion", randoms, RecordLayer.KEY_BLOCK_BYTES), client);
    }

    final void sendFinished(String label) {
        send(HandshakeMessage.FINISHED, new TlsStructWriter().bytes(verifyData(label)));
    }

    final void receiveFinished(HandshakeMessage message, String label) throws DtlsException {
        byte[] correct = verifyData(label);
        if (!MessageDigest.isEqual(accept(message).rest(), correct)) {
            throw new DtlsException(
                    DtlsException.DECRYPT_ERROR, "dtls-bad-finished", "the handshake was altered in transit");
        }
        expected = DONE;
    }

    private byte[] verifyData(String label) {
        return prf(masterSecret, label, transcriptHash(), VERIFY_DATA_BYTES);
    }

    private byte[] transcriptHash() {
        return Hashes.sha256(transcript.toByteArray());
    }

    /** The pseudorandom function with SHA-256 (RFC 5246 §5). */
    private static byte[] prf(byte[] secret, String label, byte[] seed, int length) {
        byte[] labelled = new TlsStructWriter()
                .bytes(Bytes.utf8(label).backingArray())
                .bytes(seed)
                .toArray();
        TlsStructWriter out = new TlsStructWriter();
        byte[] chained = labelled;
        while (out.length() < length) {
            chained = Hashes.hmacSha256(secret, chained);
            out.bytes(Hashes.hmacSha256(secret, chained, labelled));
        }
        return Arrays.copyOf(out.toArray(), length);
    }
}
