package dev.starling.internal.http.tls;

import dev.starling.peer.PeerException;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates the TLS handlers for a world's secure WebSockets. Thread-safe. */
public final class WebSocketTls {
    /** The interval at which the certificate files are checked for renewal. */
    private static final long RELOAD_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    /** The time allowed for sending close_notify to a peer that does not read. */
    private static final long CLOSE_NOTIFY_TIMEOUT_MS = 1000;

    private final WebTlsOptions options;
    private @Nullable SslContext clientContext;
    private @Nullable SslContext serverContext;
    private List<Long> stamps = List.of();
    private long checkedNs;

    public WebSocketTls(WebTlsOptions options) {
        this.options = options;
    }

    /**
     * Returns the handler for an outbound connection. The certificate must come from a trusted authority and be valid
     * for {@code server}.
     *
     * @param server the dialed name or IP address
     */
    public SslHandler dialed(ByteBufAllocator buffers, String server, int port) {
        SslHandler handler = prompt(clientContext().newHandler(buffers, server, port));
        if (!NetUtil.isValidIpV4Address(server) && !NetUtil.isValidIpV6Address(server)) {
            // By default the JDK sends SNI only for names with a dot, which excludes localhost and container names.
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(server.getBytes(StandardCharsets.UTF_8))));
            handler.engine().setSSLParameters(parameters);
        }
        return handler;
    }

    /** Returns the handler for an inbound connection. */
    public SslHandler accepted(ByteBufAllocator buffers, long nowNs) {
        return prompt(serverContext(nowNs).newHandler(buffers));
    }

    private static SslHandler prompt(SslHandler handler) {
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_TIMEOUT_MS);
        return handler;
    }

    /**
     * Loads the listener's certificate, so that errors appear before the first connection.
     *
     * @throws PeerException with BAD_ADDRESS and advice
     */
    public void check(long nowNs) {
        serverContext(nowNs);
    }

    private synchronized SslContext clientContext() {
        SslContext made = clientContext;
        if (made == null) {
            try {
                SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
                Path more = options.trusted();
                made = (more == null ? builder : builder.trustManager(trusting(more))).build();
            } catch (IOException | GeneralSecurityException e) {
                throw refused("cannot load the trusted certificates: ", e);
            }
            clientContext = made;
        }
        return made;
    }

    /** Returns a trust manager for the JVM's authorities and those in a file. */
    private static TrustManager trusting(Path file) throws IOException, GeneralSecurityException {
        List<X509Certificate> all = new ArrayList<>(PemFile.read(file).certificates());
        for (TrustManager known : managers(null)) {
            if (known instanceof X509TrustManager jvm) {
                all.addAll(Arrays.asList(jvm.getAcceptedIssuers()));
            }
        }
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (int i = 0; i < all.size(); i++) {
            store.setCertificateEntry("trusted-" + i, all.get(i));
        }
        return managers(store)[0];
    }

    private static TrustManager[] managers(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private synchronized SslContext serverContext(long nowNs) {
        SslContext made = serverContext;
        if (made != null && nowNs - checkedNs < RELOAD_INTERVAL_NS) {
            return made;
        }
        checkedNs = nowNs;
        Path chain = options.certificate();
        if (chain == null) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "listening on /tls/ws requires a certificate; name its"
                            + " file, or listen on /ws behind a proxy that has one");
        }
        Path key = options.key() == null ? chain : options.key();
        try {
            List<Long> found = List.of(stamp(chain), stamp(key));
            if (made == null || !found.equals(stamps)) {
                made = context(chain, key);
                serverContext = made;
                stamps = found;
            }
        } catch (IOException e) {
            if (made == null) {
                throw refused("", e);
            }
            // A renewal may be partly written. The next check reads it again.
            System.getLogger("dev.starling.net")
                    .log(
                            System.Logger.Level.WARNING,
                            "cannot reload the certificate, so the previous one stays in use: " + e.getMessage());
        }
        return made;
    }

    private static long stamp(Path file) throws IOException {
        return Files.exists(file) ? Files.getLastModifiedTime(file).toMillis() : 0;
    }

    private static SslContext context(Path chain, Path keyFile) throws IOException {
        PemFile certificates = PemFile.read(chain);
        X509Certificate[] all = certificates.certificates().toArray(X509Certificate[]::new);
        if (keyFile.equals(chain) && !certificates.hasKey()) {
            throw new IOException(chain + " holds no private key; name the file that does");
        }
        // A pipe can be read only once.
        PrivateKey key = (keyFile.equals(chain) ? certificates : PemFile.read(keyFile)).key();
        if (!fits(key, all[0].getPublicKey())) {
            throw new IOException("the key in " + keyFile + " is not that of the first certificate in " + chain
                    + "; give the key that belongs to this certificate");
        }
        return SslContextBuilder.forServer(key, all)
                .sslProvider(SslProvider.JDK)
                .build();
    }

    private static boolean fits(PrivateKey key, PublicKey certified) {
        byte[] text = {1, 2, 3};
        try {
            Signature signature = Signature.getInstance(
                    switch (key.getAlgorithm()) {
                        case "RSA" -> "SHA256withRSA";
                        case "EC" -> "SHA256withECDSA";
                        default -> "EdDSA";
                    });
            signature.initSign(key);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException ofAnotherKind) {
            return false;
        }
    }

    private static PeerException refused(String what, Exception cause) {
        return new PeerException(PeerException.Code.BAD_ADDRESS, what + cause.getMessage(), cause);
    }
}
