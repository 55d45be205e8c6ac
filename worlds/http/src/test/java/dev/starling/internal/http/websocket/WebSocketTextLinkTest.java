package dev.starling.internal.http.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.HttpServer;
import dev.starling.internal.http.LoopbackProxy;
import dev.starling.internal.http.ProxySettings;
import dev.starling.internal.http.ServerLimits;
import dev.starling.internal.http.tls.Certified;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The WebSocket client against an echo server that greets with the Host header. */
@Tag("system")
@Timeout(60)
class WebSocketTextLinkTest implements TextLink.Handler {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Override
    public void opened() {
        events.add("opened");
    }

    @Override
    public void received(String text) {
        events.add(text);
    }

    @Override
    public void closed(String reason) {
        events.add("closed: " + reason);
    }

    private static HttpServer serve(ServerSocket socket) {
        HttpServer server = new HttpServer(List.of(socket), ServerLimits.forNetwork(8, 8));
        server.start("echo", WebSocketTextLinkTest::echo);
        return server;
    }

    private static void echo(HttpExchange exchange) throws IOException {
        if (!exchange.target().equals("/v1")) {
            throw new HttpException(404, "unknown path");
        }
        try (WebSocketConnection connection =
                WebSocketConnection.forRequest(exchange, 1 << 20, new MemoryBudget(4 << 20, 4 << 20))) {
            connection.send(exchange.header("host").orElseThrow());
            connection.start();
            connection.read(
                    new WebSocketConnection.Listener() {
                        @Override
                        public void binary(byte[] message) {}

                        @Override
                        public void text(String message) {
                            if (message.equals("bye")) {
                                connection.dismiss(1000, "as requested");
                            } else {
                                connection.send(message);
                            }
                        }
                    },
                    30_000);
        }
    }

    private WebSocketTextLink open(String url, Map<String, String> environment) {
        return WebSocketTextLink.open(URI.create(url), this, new ProxySettings(environment), () ->
                (SSLSocketFactory) SSLSocketFactory.getDefault());
    }

    @Test
    void early_and_long_messages_arrive_in_order_and_the_close_reason_is_reported() throws Exception {
        String longText = "ä🐈".repeat(50_000);
        try (HttpServer server = serve(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
                WebSocketTextLink client = open("ws://127.0.0.1:" + server.port() + "/v1", Map.of())) {
            List.of("", longText, "bye").forEach(client::send);
            assertThat(List.of(events.take(), events.take(), events.take(), events.take(), events.take()))
                    .containsExactly(
                            "opened",
                            "127.0.0.1:" + server.port(),
                            "",
                            longText,
                            "closed: the server has closed the connection: as requested");
        }
    }

    @Test
    void a_name_with_an_underscore_is_reached_through_the_proxy_and_loopback_is_not() throws Exception {
        try (HttpServer server = serve(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
                LoopbackProxy proxy = new LoopbackProxy(server.port())) {
            for (String authority : List.of("my_host.test:4000", "127.0.0.1:" + server.port())) {
                WebSocketTextLink client = open("ws://" + authority + "/v1", Map.of("http_proxy", proxy.url()));
                assertThat(List.of(events.take(), events.take())).containsExactly("opened", authority);
                client.close();
            }
            assertThat(proxy.requests()).containsExactly("CONNECT my_host.test:4000 HTTP/1.1");
        }
    }

    @Test
    void a_refused_upgrade_is_reported_with_its_status() throws Exception {
        try (HttpServer server = serve(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()))) {
            open("ws://127.0.0.1:" + server.port() + "/other", Map.of());
            assertThat(events.take()).startsWith("closed: cannot reach ws://").contains("status 404");
        }
    }

    @Test
    void wss_needs_a_trusted_certificate_for_the_right_name(@TempDir Path folder) throws Exception {
        SSLContext tls = selfSigned(folder);
        ServerSocket socket = tls.getServerSocketFactory().createServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
        try (HttpServer server = serve(socket);
                LoopbackProxy proxy = new LoopbackProxy(server.port())) {
            String url = "wss://localhost:" + server.port() + "/v1";
            WebSocketTextLink client =
                    WebSocketTextLink.open(URI.create(url), this, ProxySettings.NONE, tls::getSocketFactory);
            client.send("secret");
            assertThat(List.of(events.take(), events.take(), events.take()))
                    .containsExactly("opened", "localhost:" + server.port(), "secret");
            client.close();

            open(url, Map.of());
            assertThat(events.take()).startsWith("closed: cannot reach wss://");

            ProxySettings proxies = new ProxySettings(Map.of("https_proxy", proxy.url()));
            WebSocketTextLink.open(URI.create("wss://other.test/v1"), this, proxies, tls::getSocketFactory);
            assertThat(events.take()).startsWith("closed: cannot reach wss://").contains("matching other.test");
        }
    }

    private static SSLContext selfSigned(Path folder) throws IOException, GeneralSecurityException {
        Certified.make(folder, "test");
        char[] password = "changeit".toCharArray();
        KeyStore store = KeyStore.getInstance(folder.resolve("test.p12").toFile(), password);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
