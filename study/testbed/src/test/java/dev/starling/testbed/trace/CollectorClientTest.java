package dev.starling.testbed.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.HostCertificate;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A collector that closes its first connections without a response. */
@Tag("system")
final class CollectorClientTest {
    private static final byte[] BODY = {1};

    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger closedConnections = new AtomicInteger(2);
    private final HttpServer server;
    private final String authority;

    CollectorClientTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                if (requests.incrementAndGet() > closedConnections.get()) {
                    exchange.sendResponseHeaders(200, -1);
                }
            }
        });
        server.start();
        authority = "127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private CollectorClient client(Map<String, List<String>> headers) {
        return new CollectorClient(
                URI.create("http://user:secret@" + authority + "/v1/traces?key=secret"), "text/plain", headers);
    }

    @Test
    void the_batch_is_posted_again() throws IOException, InterruptedException {
        try (CollectorClient client = client(Map.of())) {
            client.send(BODY);
        }

        assertThat(requests).hasValue(3);
    }

    @Test
    void the_last_batch_is_posted_once_more() throws IOException, InterruptedException {
        closedConnections.set(1);
        try (CollectorClient client = client(Map.of())) {
            client.beginShutdown();
            client.send(BODY);
        }

        assertThat(requests).hasValue(2);
    }

    @Test
    void a_failure_names_the_collector_without_its_secrets() {
        try (CollectorClient client = client(Map.of())) {
            client.beginShutdown();

            assertThatIOException()
                    .isThrownBy(() -> client.send(BODY))
                    .withMessageContaining("http://" + authority + "/v1/traces")
                    .withMessageNotContaining("secret");
        }
    }

    @Test
    void an_invalid_header_is_named_without_its_value() {
        try (CollectorClient client = client(Map.of("x-key", List.of("secret\n")))) {
            assertThatIOException()
                    .isThrownBy(() -> client.send(BODY))
                    .withMessageContaining("x-key")
                    .withMessageNotContaining("secret");
        }
    }

    @Test
    void a_web_page_is_no_delivery() throws IOException {
        try (Receiver portal = new Receiver(
                        new Receiver.Answer(200, 0, "<html>Log in</html>".getBytes(StandardCharsets.UTF_8)));
                CollectorClient client = new CollectorClient(portal.uri(), "application/json", Map.of())) {
            assertThatThrownBy(() -> client.send(BODY)).hasMessageContaining("web page");
        }
    }

    @Test
    void a_collector_with_an_untrusted_certificate_is_asked_only_once() throws IOException, GeneralSecurityException {
        AtomicInteger handshakes = new AtomicInteger();
        HttpsServer secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(selfSigned()) {
            @Override
            public void configure(HttpsParameters parameters) {
                handshakes.incrementAndGet();
                super.configure(parameters);
            }
        });
        secure.start();
        URI target = URI.create("https://127.0.0.1:" + secure.getAddress().getPort());
        try (CollectorClient client = new CollectorClient(target, "text/plain", Map.of())) {
            assertThatIOException().isThrownBy(() -> client.send(BODY)).withMessageContaining("TLS handshake");
        } finally {
            secure.stop(0);
        }

        assertThat(handshakes).hasValue(1);
    }

    private static SSLContext selfSigned() throws IOException, GeneralSecurityException {
        HostCertificate own = HostCertificate.forHttps(Identity.generate(new SecureRandom()));
        PrivateKey key = KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(own.pkcs8().toArray()));
        Certificate certificate = CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(own.der().toArray()));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("server", key, new char[0], new Certificate[] {certificate});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}
