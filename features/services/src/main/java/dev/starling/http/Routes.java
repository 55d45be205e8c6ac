package dev.starling.http;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The routes of a server, and the well-known resource that lists some of them. Thread-safe. */
final class Routes implements PeerHttpHandler {
    /** @param prefix the path without a trailing slash, which is empty for the root */
    private record Route(String prefix, PeerHttpHandler handler) {
        boolean matches(String path) {
            return path.startsWith(prefix) && (path.length() == prefix.length() || path.charAt(prefix.length()) == '/');
        }
    }

    private final Map<String, Route> routes = new HashMap<>();
    private final Map<String, String> protocolPaths = new TreeMap<>();

    Routes() {
        add(WellKnownProtocols.PATH, this::serveWellKnown);
    }

    synchronized void add(String path, PeerHttpHandler handler) {
        if (!path.startsWith("/") || path.contains("//") || !isPlain(path)) {
            throw new IllegalArgumentException("the route " + Fields.quote(path)
                    + " must begin with a slash and have no repeated slashes, dot segments or control characters");
        }
        String prefix = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        if (routes.putIfAbsent(prefix, new Route(prefix, Objects.requireNonNull(handler, "handler"))) != null) {
            throw new IllegalArgumentException(
                    "the path " + path + " already has a route; register each path only once");
        }
    }

    synchronized void add(String protocol, String path, PeerHttpHandler handler) {
        if (protocolPaths.containsKey(protocol)) {
            throw new IllegalArgumentException(protocol + " is already served at " + protocolPaths.get(protocol));
        }
        add(path, handler);
        protocolPaths.put(protocol, escaped(path));
    }

    /** Returns whether a decoded path cannot lead out of the prefix that it begins with. */
    static boolean isPlain(String path) {
        for (String segment : path.split("[/\\\\]", -1)) {
            if (segment.equals(".") || segment.equals("..")) {
                return false;
            }
        }
        return path.chars().noneMatch(Character::isISOControl);
    }

    private static String escaped(String path) {
        try {
            return URI.create(new URI("http", "peer", path, null).toASCIIString())
                    .getRawPath();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("the route " + Fields.quote(path) + " is not a valid path", e);
        }
    }

    private synchronized Optional<Route> find(String path) {
        return routes.values().stream()
                .filter(route -> route.matches(path))
                .max((one, other) ->
                        Integer.compare(one.prefix().length(), other.prefix().length()));
    }

    private synchronized byte[] wellKnown() {
        return WellKnownProtocols.encode(protocolPaths);
    }

    @Override
    public void handle(PeerHttpExchange exchange) throws Exception {
        Optional<Route> route = find(exchange.path());
        if (route.isPresent()) {
            exchange.routedTo(route.get().prefix());
            route.get().handler().handle(exchange);
        } else {
            notFound(exchange);
        }
    }

    private void serveWellKnown(PeerHttpExchange exchange) throws IOException {
        if (!exchange.subpath().isEmpty()) {
            notFound(exchange);
        } else if (exchange.method().equals("GET") || exchange.method().equals("HEAD")) {
            exchange.responseHeader("Content-Type", "application/json").respond(200, wellKnown());
        } else {
            exchange.responseHeader("Allow", "GET, HEAD").respond(405, "This resource can only be read.\n");
        }
    }

    private static void notFound(PeerHttpExchange exchange) throws IOException {
        exchange.respond(404, "Nothing is served at this path.\n");
    }
}
