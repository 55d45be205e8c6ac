package dev.starling.http;

import com.sun.net.httpserver.Authenticator;
import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The context of a JDK handler that is mounted on a route. */
final class JdkContext extends HttpContext {
    private final String path;
    private final HttpHandler handler;
    private final Map<String, Object> attributes;

    JdkContext(String path, HttpHandler handler, Map<String, Object> attributes) {
        this.path = path;
        this.handler = handler;
        this.attributes = attributes;
    }

    @Override
    public String getPath() {
        return path;
    }

    @Override
    public HttpHandler getHandler() {
        return handler;
    }

    @Override
    public Map<String, Object> getAttributes() {
        return attributes;
    }

    @Override
    public List<Filter> getFilters() {
        return List.of();
    }

    @Override
    public @Nullable Authenticator getAuthenticator() {
        return null;
    }

    @Override
    public void setHandler(HttpHandler replacement) {
        throw unsupported("setHandler");
    }

    @Override
    public Authenticator setAuthenticator(Authenticator authenticator) {
        throw unsupported("setAuthenticator");
    }

    @Override
    public HttpServer getServer() {
        throw unsupported("getServer");
    }

    private static UnsupportedOperationException unsupported(String method) {
        return new UnsupportedOperationException("HttpContext." + method + " is not available on a PeerHttpServer");
    }
}
