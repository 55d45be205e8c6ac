package dev.starling.internal.libp2p.security.handshake;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.CertificateRefused;
import dev.starling.internal.core.crypto.HostCertificate;
import dev.starling.internal.core.crypto.RemoteCertificate;
import dev.starling.internal.core.crypto.Sha256;
import dev.starling.internal.core.crypto.SignatureScheme;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The handshake steps that client and server share (RFC 8446 §4.4): hashing the transcript, authenticating, and
 * verifying the remote peer. It works on whole messages; {@link Wire} carries them.
 */
public final class TlsHandshake {
    /** The handshake's interface to the record layer and to the enclosing machine. */
    public interface Wire {
        void send(byte[] message);

        /** Encrypts all further outgoing records with keys derived from this secret. */
        void setWriteSecret(byte[] secret);

        /** Decrypts all further incoming records with keys derived from this secret. */
        void setReadSecret(byte[] secret) throws TlsException;

        /** Reports the authenticated peer, and the multiplexer if ALPN has selected one. */
        void complete(PublicKey remoteKey, PeerId remoteId, Optional<String> muxer);
    }

    /** The client or server role. */
    public sealed interface Role permits TlsClient, TlsServer {
        void begin(Env<?> env);

        /** Handles the remote peer's next handshake message, which includes its header. */
        void message(byte[] message, Env<?> env) throws TlsException;
    }

    /** The ALPN protocol name that means that the multiplexer is negotiated later. */
    static final String LIBP2P = "libp2p";

    private static final byte[] SERVER_SIGNS = signed("TLS 1.3, server CertificateVerify");
    private static final byte[] CLIENT_SIGNS = signed("TLS 1.3, client CertificateVerify");

    final HandshakeSetup setup;
    final Wire wire;
    private Sha256 transcript = new Sha256();
    private @Nullable TlsKeySchedule secrets;
    private @Nullable HostCertificate localCertificate;
    private @Nullable RemoteCertificate remote;
    private @Nullable PeerId remoteId;
    private final @Nullable QuicExtension quic;
    private CipherSuite suite = CipherSuite.AES_128_GCM;
    private byte @Nullable [] transportParameters;

    /** Creates a handshake that TLS records carry. */
    public TlsHandshake(HandshakeSetup setup, Wire wire) {
        this(setup, wire, null);
    }

    /** Creates a handshake that QUIC carries, unless the extension is null. */
    public TlsHandshake(HandshakeSetup setup, Wire wire, @Nullable QuicExtension quic) {
        this.setup = setup;
        this.wire = wire;
        this.quic = quic;
    }

    /** Returns the cipher suites that we offer or accept. The record layer has only the mandatory one. */
    List<CipherSuite> suites() {
        return quic == null ? List.of(CipherSuite.AES_128_GCM) : quic.suites();
    }

    void selectSuite(CipherSuite selected) {
        suite = selected;
    }

    /** Returns the negotiated cipher suite, once the hello messages have been exchanged. */
    public CipherSuite suite() {
        return suite;
    }

    /** Writes our transport parameters, if QUIC carries the handshake. */
    void writeQuicExtension(TlsStructWriter extensions) {
        if (quic != null) {
            byte[] content = quic.transportParameters().backingArray();
            extensions.extension(QuicExtension.TYPE, out -> out.bytes(content));
        }
    }

    /** Removes the remote transport parameters from the extensions, if QUIC carries the handshake. It also requires ALPN (RFC 9001 §8). */
    void readQuicExtension(SortedMap<Integer, byte[]> extensions, Optional<String> protocol) throws TlsException {
        if (quic == null) {
            if (extensions.containsKey(QuicExtension.TYPE)) {
                throw new TlsException(
                        TlsAlert.UNSUPPORTED_EXTENSION,
                        "unsupported-extension",
                        "the remote peer sent QUIC's transport parameters over another transport");
            }
            return;
        }
        if (protocol.isEmpty()) {
            throw new TlsException(
                    TlsAlert.NO_APPLICATION_PROTOCOL, "no-common-protocol", "the remote peer does not use ALPN");
        }
        transportParameters = TlsHello.required(extensions, QuicExtension.TYPE);
        extensions.remove(QuicExtension.TYPE);
    }

    /** Returns the alert for a server's choice of an ALPN protocol that was not offered. */
    TlsAlert wrongProtocolAlert() {
        return quic == null ? TlsAlert.ILLEGAL_PARAMETER : TlsAlert.NO_APPLICATION_PROTOCOL;
    }

    /** Returns the remote transport parameters once after their message, and otherwise null. */
    public byte @Nullable [] takeTransportParameters() {
        byte[] taken = transportParameters;
        transportParameters = null;
        return taken;
    }

    private static byte[] signed(String context) {
        return Bytes.concat(Bytes.utf8(" ".repeat(64) + context), Bytes.of((byte) 0))
                .toArray();
    }

    /** Returns the type of a handshake message. */
    public static int type(byte[] message) {
        return message[0] & 0xff;
    }

    static void require(byte[] message, int type) throws TlsException {
        if (type(message) != type) {
            throw TlsException.unexpected("expected handshake message type " + type + " but received " + type(message));
        }
    }

    /** Returns the ALPN protocols that we offer or accept: our multiplexers, followed by {@link #LIBP2P}. */
    List<String> protocols() {
        List<String> protocols = new ArrayList<>(setup.muxers());
        protocols.add(LIBP2P);
        return protocols;
    }

    /** Selects our certificate according to the remote peer's signature_algorithms extension. */
    void selectCertificate(byte[] schemes) throws TlsException {
        TlsStructReader in = TlsStructReader.of(schemes);
        localCertificate = setup.certificates().preferred(in.numbers(2));
        in.finish();
        if (localCertificate == null) {
            throw new TlsException(
                    TlsAlert.HANDSHAKE_FAILURE,
                    "no-common-signature",
                    "the remote peer accepts neither ECDSA P-256 nor Ed25519 signatures");
        }
    }

    /** Adds a received message to the transcript. */
    void received(byte[] message) {
        transcript.update(message);
    }

    void send(byte[] message) {
        transcript.update(message);
        wire.send(message);
    }

    /**
     * Replaces the first ClientHello in the transcript with its hash, as a HelloRetryRequest requires (RFC 8446
     * §4.4.1).
     */
    void replaceFirstHello() {
        byte[] hash = transcript.currentDigest();
        transcript = new Sha256();
        transcript.update(TlsStructWriter.message(TlsHandshakeMessages.MESSAGE_HASH, body -> body.bytes(hash)));
    }

    /** Derives the handshake secrets. Both hello messages must be in the transcript. */
    void deriveHandshakeSecrets(byte[] shared) {
        secrets = new TlsKeySchedule(shared, transcript.currentDigest());
    }

    TlsKeySchedule secrets() {
        if (secrets == null) {
            throw new IllegalStateException("the key exchange has not happened yet");
        }
        return secrets;
    }

    byte[] transcriptHash() {
        return transcript.currentDigest();
    }

    /** Sends our Certificate, CertificateVerify and Finished. */
    void authenticate(byte[] handshakeSecret) {
        HostCertificate ours = localCertificate;
        if (ours == null) {
            throw new IllegalStateException("the remote peer's signature algorithms are not known yet");
        }
        send(TlsStructWriter.message(
                TlsHandshakeMessages.CERTIFICATE,
                body -> body.opaque(1, TlsKeySchedule.NO_CONTEXT)
                        .vector(
                                3,
                                list -> list.opaque(3, ours.der().backingArray())
                                        .opaque(2, TlsKeySchedule.NO_CONTEXT))));
        byte[] content = concat(setup.initiator() ? CLIENT_SIGNS : SERVER_SIGNS, transcript.currentDigest());
        send(TlsStructWriter.message(
                TlsHandshakeMessages.CERTIFICATE_VERIFY,
                body -> body.number(2, ours.scheme().number()).opaque(2, ours.sign(content))));
        byte[] verifyData = TlsKeySchedule.verifyData(handshakeSecret, transcript.currentDigest());
        send(TlsStructWriter.message(TlsHandshakeMessages.FINISHED, body -> body.bytes(verifyData)));
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return Bytes.concat(Bytes.wrap(first), Bytes.wrap(second)).backingArray();
    }

    /**
     * Handles the remote Certificate message. It must contain exactly one certificate, with the expected identity key.
     */
    void certificate(byte[] message, Env<?> env) throws TlsException {
        require(message, TlsHandshakeMessages.CERTIFICATE);
        TlsStructReader in = TlsStructReader.body(message);
        if (in.opaque(1, 0).length != 0) {
            throw TlsException.illegal("the Certificate message has a non-empty request context");
        }
        TlsStructReader list = in.vector(3, 0);
        in.finish();
        if (!list.hasMore()) {
            // Only a client may decline to send one (§4.4.2.4).
            throw new TlsException(
                    setup.initiator() ? TlsAlert.DECODE_ERROR : TlsAlert.CERTIFICATE_REQUIRED,
                    "no-certificate",
                    "the remote peer sent no certificate");
        }
        Bytes der = Bytes.wrap(list.opaque(3, 1));
        TlsHello.requireNone(list.extensions());
        if (list.hasMore()) {
            throw new TlsException(
                    TlsAlert.BAD_CERTIFICATE, "certificate-chain", "the remote peer sent more than one certificate");
        }
        check(der, env.epochMs());
        received(message);
    }

    private void check(Bytes der, long epochMs) throws TlsException {
        RemoteCertificate certificate;
        try {
            certificate = setup.verifier().certificate(der, epochMs);
        } catch (CertificateRefused refused) {
            throw new TlsException(alertFor(refused), refused.code(), String.valueOf(refused.getMessage()));
        }
        PeerId id = certificate.hostKey().peerId();
        if (setup.expected().isPresent() && !setup.expected().get().equals(id)) {
            throw new TlsException(
                    TlsAlert.BAD_CERTIFICATE,
                    CloseCode.WRONG_PEER.code,
                    "expected " + setup.expected().get() + " but the remote peer is " + id);
        }
        remote = certificate;
        remoteId = id;
    }

    private static TlsAlert alertFor(CertificateRefused refused) {
        if (CloseCode.CERTIFICATE_EXPIRED.is(refused.code()) || CloseCode.CERTIFICATE_EARLY.is(refused.code())) {
            return TlsAlert.CERTIFICATE_EXPIRED;
        }
        return refused.code().equals(CertificateRefused.UNSUPPORTED_KEY)
                ? TlsAlert.UNSUPPORTED_CERTIFICATE
                : TlsAlert.BAD_CERTIFICATE;
    }

    /** Handles the remote CertificateVerify, which proves that the certificate's key has signed this handshake. */
    void certificateVerify(byte[] message) throws TlsException {
        require(message, TlsHandshakeMessages.CERTIFICATE_VERIFY);
        TlsStructReader in = TlsStructReader.body(message);
        int number = in.number(2);
        byte[] signature = in.opaque(2, 0);
        in.finish();
        SignatureScheme scheme = SignatureScheme.ofNumber(number);
        if (scheme == null || !scheme.signsHandshakes()) {
            throw TlsException.illegal(
                    "the CertificateVerify uses the unsupported signature scheme 0x" + Integer.toHexString(number));
        }
        byte[] content = concat(setup.initiator() ? SERVER_SIGNS : CLIENT_SIGNS, transcript.currentDigest());
        if (remote == null || !remote.verify(scheme, content, signature)) {
            throw new TlsException(
                    TlsAlert.DECRYPT_ERROR,
                    "bad-certificate-verify",
                    "the handshake is not signed by the key of the certificate");
        }
        received(message);
    }

    /** Handles the remote Finished, which proves that both sides have the same transcript. */
    void finished(byte[] message, byte[] handshakeSecret) throws TlsException {
        require(message, TlsHandshakeMessages.FINISHED);
        byte[] expected = TlsStructWriter.message(
                TlsHandshakeMessages.FINISHED,
                body -> body.bytes(TlsKeySchedule.verifyData(handshakeSecret, transcript.currentDigest())));
        if (!MessageDigest.isEqual(expected, message)) {
            throw new TlsException(
                    TlsAlert.DECRYPT_ERROR,
                    "bad-finished",
                    "the Finished message does not match the handshake transcript");
        }
        received(message);
    }

    /** Reports the result of the handshake, given the protocol that ALPN has selected. */
    void complete(Optional<String> protocol) {
        if (remote == null || remoteId == null) {
            throw new IllegalStateException("the remote peer has not been authenticated");
        }
        wire.complete(remote.hostKey(), remoteId, protocol.filter(name -> !name.equals(LIBP2P)));
    }
}
