package dev.starling.http;

import com.sun.net.httpserver.HttpHandler;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves handlers that were written for the JDK's {@code com.sun.net.httpserver}. Starling needs the module
 * {@code jdk.httpserver} only if this class is used, so a modular application must require that module itself.
 */
@SuppressWarnings("exports") // The optional module is deliberately not transitive.
public final class JdkHttpHandlers {
    private JdkHttpHandlers() {}

    /**
     * Returns a handler for {@link PeerHttpServer#route} that calls a JDK handler. This method does not block.
     *
     * <ul>
     *   <li>The user name of {@code getPrincipal()} is the caller's peer id, and its realm is {@code libp2p}.
     *       {@code getRemoteAddress()} is a {@link dev.starling.sockets.PeerSocketAddress}.
     *   <li>The context's path is the route's path. The context has no server and no authenticator, and its filters are
     *       fixed; wrap the handler with {@code Filter.Chain} to apply filters.
     *   <li>The handler may return and complete the exchange on another thread. The request then fails if that thread is
     *       inactive for {@link HttpLimits#idleTimeout()}.
     *   <li>Headers that frame the message, such as {@code Content-Length}, are replaced.
     * </ul>
     */
    public static PeerHttpHandler adapt(HttpHandler handler) {
        Objects.requireNonNull(handler, "handler");
        Map<String, Object> attributes = new ConcurrentHashMap<>();
        return exchange -> {
            String path = exchange.routePath().isEmpty() ? "/" : exchange.routePath();
            JdkExchange adapted = new JdkExchange(exchange, new JdkContext(path, handler, attributes));
            handler.handle(adapted);
            adapted.awaitCompletion();
        };
    }
}
