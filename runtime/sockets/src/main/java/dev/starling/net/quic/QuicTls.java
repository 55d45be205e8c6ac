package dev.starling.net.quic;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.CertificateRefused;
import dev.starling.identity.HostCertificate;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.identity.RemoteCertificate;
import dev.starling.peer.link.LinkLoop;
import dev.starling.secure.Secured;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.codec.quic.SslSessionTicketKey;
import io.netty.handler.ssl.ClientAuth;
import java.io.ByteArrayInputStream;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The libp2p TLS 1.3 handshake for QUIC. Each side presents one certificate whose libp2p extension contains its host
 * key. The local certificate always has a P-256 key, because the native library cannot sign with Ed25519.
 */
final class QuicTls {
    /** The value of {@code Connection.security}. */
    static final String PROTOCOL = "/tls/1.0.0";

    private static final String ALPN = "libp2p";
    private static final int TICKET_KEY_BYTES = 16;
    private static final String ALIAS = "host";

    /** The algorithms that rust-libp2p accepts. BoringSSL does not accept Ed25519 by default. */
    private static final String[] SIGNATURES = {
        "ecdsa_secp256r1_sha256",
        "ecdsa_secp384r1_sha384",
        "ed25519",
        "rsa_pss_rsae_sha256",
        "rsa_pss_rsae_sha384",
        "rsa_pss_rsae_sha512"
    };

    private final LinkLoop clock;
    private final QuicSslContext client;
    private final QuicSslContext server;
    /** The verified host key of each handshake in progress. */
    private final Map<SSLEngine, PublicKey> verifiedKeys = new ConcurrentHashMap<>();
    /** The reasons for which certificates were refused, because Netty discards the exceptions. */
    private final Map<SSLEngine, String> refusals = new ConcurrentHashMap<>();

    /**
     * Creates the certificate.
     *
     * @param loop provides the time
     */
    QuicTls(Identity identity, LinkLoop loop) {
        clock = loop;
        HostCertificate own = HostCertificate.p256(identity, new SecureRandom());
        SingleKeyManager keys = new SingleKeyManager(certificate(own), new CertificateKey(own.pkcs8()));
        HostKeyTrustManager trust = new HostKeyTrustManager();
        client = QuicSslContextBuilder.forClient()
                .keyManager(keys, null)
                .trustManager(trust)
                .endpointIdentificationAlgorithm("")
                .option(BoringSSLContextOption.SIGNATURE_ALGORITHMS, SIGNATURES)
                .applicationProtocols(ALPN)
                .build();
        server = QuicSslContextBuilder.forServer(keys, null)
                .trustManager(trust)
                .clientAuth(ClientAuth.REQUIRE)
                .option(BoringSSLContextOption.SIGNATURE_ALGORITHMS, SIGNATURES)
                .applicationProtocols(ALPN)
                .build();
    }

    private static X509Certificate certificate(HostCertificate own) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(own.der().toArray()));
        } catch (CertificateException impossible) {
            throw new IllegalStateException("our own certificate cannot be read", impossible);
        }
    }

    /**
     * Returns the engine for an outbound connection. It has no server name, so there is no SNI and no session
     * resumption, which would not authenticate the peer.
     */
    QuicSslEngine clientEngine(ByteBufAllocator buffers) {
        return client.newEngine(buffers);
    }

    /**
     * Returns the engine for an inbound connection. A resumed session has no certificate, so each connection gets a new
     * ticket key that invalidates earlier tickets.
     */
    QuicSslEngine serverEngine(ByteBufAllocator buffers, RandomGenerator random) {
        byte[][] parts = new byte[3][TICKET_KEY_BYTES];
        for (byte[] part : parts) {
            random.nextBytes(part);
        }
        server.sessionContext().setTicketKeys(new SslSessionTicketKey(parts[0], parts[1], parts[2]));
        return server.newEngine(buffers);
    }

    /** Returns the authenticated peer of a completed handshake, or empty if it presented no certificate. */
    Optional<Secured> authenticatedPeer(@Nullable SSLEngine engine) {
        PublicKey key = engine == null ? null : verifiedKeys.remove(engine);
        if (key == null) {
            return Optional.empty();
        }
        PeerId id = key.peerId();
        return Optional.of(new Secured(key, id, Optional.empty(), PROTOCOL));
    }

    /** Returns the reason for which the remote certificate of a handshake was refused, if it was. */
    Optional<String> refusal(@Nullable SSLEngine engine) {
        return Optional.ofNullable(engine).map(refusals::get);
    }

    /** Discards the state of a handshake. */
    void forget(@Nullable SSLEngine engine) {
        if (engine != null) {
            verifiedKeys.remove(engine);
            refusals.remove(engine);
        }
    }

    private CertificateException refuse(SSLEngine engine, String reason) {
        refusals.put(engine, "the remote peer's certificate was refused: " + reason);
        return new CertificateException(reason);
    }

    private void check(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        if (chain.length != 1) {
            throw refuse(engine, "a peer must present one certificate, not " + chain.length);
        }
        try {
            RemoteCertificate certificate =
                    RemoteCertificate.verify(Bytes.wrap(chain[0].getEncoded()), clock.epochMs());
            verifiedKeys.put(engine, certificate.hostKey());
        } catch (CertificateRefused refused) {
            throw refuse(engine, String.valueOf(refused.getMessage()));
        }
    }

    /** The private key in the form that the native library reads. */
    private static final class CertificateKey implements PrivateKey {
        private static final long serialVersionUID = 1;
        private final transient Bytes pkcs8;

        CertificateKey(Bytes pkcs8) {
            this.pkcs8 = pkcs8;
        }

        @Override
        public String getAlgorithm() {
            return "EC";
        }

        @Override
        public String getFormat() {
            return "PKCS#8";
        }

        @Override
        public byte[] getEncoded() {
            return pkcs8.toArray();
        }
    }

    /** Presents the same certificate to every peer. */
    private static final class SingleKeyManager extends X509ExtendedKeyManager {
        private final X509Certificate certificate;
        private final PrivateKey key;

        SingleKeyManager(X509Certificate certificate, PrivateKey key) {
            this.certificate = certificate;
            this.key = key;
        }

        @Override
        public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String chooseClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return ALIAS;
        }

        @Override
        public String chooseEngineClientAlias(
                String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return ALIAS;
        }

        @Override
        public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String chooseServerAlias(String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return ALIAS;
        }

        @Override
        public String chooseEngineServerAlias(String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return ALIAS;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {certificate};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }
    }

    /** Trusts a certificate solely by its libp2p extension. */
    private final class HostKeyTrustManager extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain, engine);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw noSocket();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw noSocket();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw noSocket();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw noSocket();
        }

        private static CertificateException noSocket() {
            return new CertificateException("certificates can be verified only with the handshake's SSLEngine");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
