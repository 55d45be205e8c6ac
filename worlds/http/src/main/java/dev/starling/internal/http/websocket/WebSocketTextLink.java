package dev.starling.internal.http.websocket;

import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.platform.Variables;
import dev.starling.internal.http.HttpUrl;
import dev.starling.internal.http.ProxySettings;
import dev.starling.internal.http.TcpConnector;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** A WebSocket client for text messages, with TLS and the proxies of the environment. Thread-safe. */
public final class WebSocketTextLink implements TextLink {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final int MESSAGE_BYTES_MAX = 16 << 20;
    /** NATs silently drop idle connections. */
    private static final int PING_INTERVAL_MS = 30_000;

    private final Handler handler;
    private final AtomicBoolean over = new AtomicBoolean();
    /** The messages that were sent before the connection was open. Guarded by this, like the connection. */
    private final List<String> early = new ArrayList<>();

    private @Nullable WebSocketConnection connection;

    private WebSocketTextLink(Handler handler) {
        this.handler = handler;
    }

    /**
     * Starts to connect, without blocking.
     *
     * @throws PeerException with BAD_ADDRESS if the URL is not that of a WebSocket server
     */
    public static WebSocketTextLink open(URI server, Handler handler) {
        return open(server, handler, new ProxySettings(Variables.ofProcess()), () ->
                (SSLSocketFactory) SSLSocketFactory.getDefault());
    }

    static WebSocketTextLink open(URI server, Handler handler, ProxySettings proxies, Supplier<SSLSocketFactory> tls) {
        HttpUrl url = parse(server);
        boolean loopback = url.host().matches("localhost|127(\\.[0-9]+){3}|::1");
        Duration timeout = handler.connectTimeout().orElse(CONNECT_TIMEOUT);
        TcpConnector connector =
                new TcpConnector(loopback ? ProxySettings.NONE : proxies, ip -> true, Optional.empty(), timeout);
        WebSocketTextLink client = new WebSocketTextLink(handler);
        Thread.ofVirtual()
                .name("websocket client")
                .start(() -> client.run(new WebSocketClient(connector, tls, MESSAGE_BYTES_MAX), url));
        return client;
    }

    private static HttpUrl parse(URI server) {
        String problem = server + " is not a WebSocket URL such as ws://HOST:4000/v1";
        if (!"ws".equalsIgnoreCase(server.getScheme()) && !"wss".equalsIgnoreCase(server.getScheme())) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, problem);
        }
        try {
            return HttpUrl.parse(server.toString());
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, problem, e);
        }
    }

    private void run(WebSocketClient client, HttpUrl url) {
        WebSocketConnection open;
        try {
            open = client.connect(url);
        } catch (IOException | RuntimeException e) {
            end("cannot reach " + url + ": " + describe(e));
            return;
        }
        try (open) {
            attach(open);
            if (!over.get()) {
                handler.opened();
            }
            open.read(new Events(), PING_INTERVAL_MS);
            end("the server has closed the connection");
        } catch (IOException | RuntimeException e) {
            end(describe(e));
        }
    }

    private synchronized void attach(WebSocketConnection open) {
        connection = open;
        early.forEach(open::send);
        early.clear();
        if (over.get()) {
            open.dismiss(FrameEncoder.NORMAL, "");
        }
        open.start();
    }

    private static String describe(Exception failure) {
        return failure instanceof UnknownHostException
                ? "the host name cannot be resolved: there is no such name, or the name servers do not answer"
                : Errno.describe(failure);
    }

    private void end(String reason) {
        if (over.compareAndSet(false, true)) {
            handler.closed(reason);
        }
    }

    @Override
    public synchronized void send(String text) {
        if (over.get()) {
            return;
        }
        if (connection == null) {
            early.add(text);
        } else {
            connection.send(text);
        }
    }

    @Override
    public synchronized void close() {
        if (over.compareAndSet(false, true) && connection != null) {
            connection.dismiss(FrameEncoder.NORMAL, "");
        }
    }

    private final class Events implements WebSocketConnection.Listener {
        @Override
        public void binary(byte[] message) {
            text(new String(message, StandardCharsets.UTF_8));
        }

        @Override
        public void text(String message) {
            if (!over.get()) {
                handler.received(message);
            }
        }

        @Override
        public void refused(int code, String reason) {
            end("the server has sent invalid data: " + reason);
        }

        @Override
        public void closed(String reason) {
            end("the server has closed the connection" + (reason.isEmpty() ? "" : ": " + reason));
        }

        @Override
        public void timedOut() {
            end("the server does not answer any more");
        }
    }
}
