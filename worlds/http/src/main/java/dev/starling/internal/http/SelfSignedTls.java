package dev.starling.internal.http;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.HostCertificate;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The server side of TLS with the self-signed certificate of an identity. It loads the JDK's TLS only for its first client. Thread-safe. */
final class SelfSignedTls {
    /** The content type of a handshake record (RFC 8446 §5.1), with which no HTTP request begins. */
    static final byte FIRST_BYTE = 22;

    private final Identity identity;
    private @Nullable SSLContext context;

    SelfSignedTls(Identity identity) {
        this.identity = identity;
    }

    /** Layers TLS over a connection whose first bytes have been read. The next read performs the handshake. */
    Socket accept(Socket tcp, byte[] consumed) throws IOException {
        return context().getSocketFactory().createSocket(tcp, new ByteArrayInputStream(consumed), true);
    }

    private synchronized SSLContext context() {
        if (context == null) {
            try {
                context = newContext(HostCertificate.forHttps(identity));
            } catch (GeneralSecurityException | IOException e) {
                throw new IllegalStateException("this JVM cannot serve TLS with a P-256 key; use the http address", e);
            }
        }
        return context;
    }

    private static SSLContext newContext(HostCertificate own) throws GeneralSecurityException, IOException {
        PrivateKey key = KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(own.pkcs8().toArray()));
        Certificate certificate = CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(own.der().toArray()));
        char[] noPassword = {};
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, noPassword);
        store.setKeyEntry("server", key, noPassword, new Certificate[] {certificate});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, noPassword);
        SSLContext created = SSLContext.getInstance("TLS");
        created.init(keys.getKeyManagers(), null, null);
        return created;
    }
}
