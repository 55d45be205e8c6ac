package dev.starling.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.HostCertificate;
import dev.starling.internal.http.websocket.MemoryBudget;
import dev.starling.internal.http.websocket.WebSocketConnection;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that accepts TLS on its HTTP port. */
@Tag("system")
class HttpsServerTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Identity identity = Identity.generate(new SplittableRandom(1));

    private HttpServer start(Duration requestTimeout, HttpServer.Handler handler) throws IOException {
        HttpServer server = new HttpServer(
                List.of(new ServerSocket(0, 1, LOOPBACK)),
                new ServerLimits(1, 1, requestTimeout, 1_000, 2_000, 10, /* keepAlive= */ false));
        server.acceptTls(identity);
        server.start("test", handler);
        return server;
    }

    /** Sends a request as a client that trusts only the identity's certificate. */
    private Socket request(HttpServer server, String headers) throws IOException, GeneralSecurityException {
        byte[] der = HostCertificate.forHttps(identity).der().toArray();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry(
                "server", CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        Socket client = context.getSocketFactory().createSocket(LOOPBACK, server.port());
        client.setSoTimeout((int) TIMEOUT.toMillis());
        client.getOutputStream().write(("GET / HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n").getBytes(US_ASCII));
        return client;
    }

    @Test
    void a_client_that_trusts_the_certificate_gets_a_response() throws Exception {
        try (HttpServer server =
                        start(TIMEOUT, exchange -> exchange.respond(200, Map.of(), "hello".getBytes(US_ASCII)));
                Socket client = request(server, "")) {
            assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII))
                    .endsWith("\r\n\r\nhello");
        }
    }

    @Test
    void closing_a_websocket_does_not_wait_for_a_client_that_has_stopped_reading() throws Exception {
        CompletableFuture<Boolean> receiving = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        HttpServer.Handler handler = exchange -> {
            try (WebSocketConnection connection =
                    WebSocketConnection.forRequest(exchange, 1_000, new MemoryBudget(64 << 20, 64 << 20))) {
                exchange.socket().setSendBufferSize(4_096);
                connection.start();
                connection.send(new byte[8 << 20]);
                receiving.join();
            }
            closed.complete(true);
        };
        try (HttpServer server = start(TIMEOUT, handler);
                Socket client = request(
                        server,
                        "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                                + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n")) {
            client.getInputStream().skipNBytes(1_000);
            receiving.complete(true);
            assertThat(closed).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void a_handshake_that_arrives_byte_by_byte_is_subject_to_the_request_timeout() throws IOException {
        try (HttpServer server = start(Duration.ofSeconds(5), exchange -> {});
                Socket client = new Socket(LOOPBACK, server.port())) {
            // This header announces a record of 4,096 bytes.
            client.getOutputStream().write(new byte[] {SelfSignedTls.FIRST_BYTE, 3, 1, 16, 0});
            client.setSoTimeout(100);
            for (int sent = 0; isOpenAfterOneByte(client); sent++) {
                assertThat(sent).as("the bytes sent at intervals of 100 ms").isLessThan(250);
            }
        }
    }

    private static boolean isOpenAfterOneByte(Socket client) throws IOException {
        try {
            client.getOutputStream().write(1);
            return client.getInputStream().read() >= 0;
        } catch (SocketTimeoutException open) {
            return true;
        } catch (SocketException reset) {
            return false;
        }
    }
}
