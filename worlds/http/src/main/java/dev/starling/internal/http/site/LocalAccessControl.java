package dev.starling.internal.http.site;

import dev.starling.internal.http.RequestGuard;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The access control of a {@link LocalServer}. Untrusted pages in a browser can send requests to this machine through
 * DNS rebinding, forms, images and WebSockets. The Host header must therefore name this server, the Origin must be its
 * own page, and API requests must carry the token of this run.
 */
final class LocalAccessControl {
    /** The header that carries the token. */
    static final String TOKEN_HEADER = "X-Starling-Token";

    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST");

    private final String token;
    private final RequestGuard guard;
    private final int port;
    private final int bodyBytesMax;

    LocalAccessControl(String token, int port, int bodyBytesMax) {
        this.token = token;
        guard = RequestGuard.forLoopback(port);
        this.port = port;
        this.bodyBytesMax = bodyBytesMax;
    }

    /** Returns the error response if a request is rejected. The host is checked first. */
    Optional<WebAnswer> refusal(String method, String path, Map<String, List<String>> headers) {
        if (!ourHost(headers)) {
            return refuse(
                    403, "this server answers to localhost:" + port + ", 127.0.0.1:" + port + " and [::1]:" + port);
        }
        boolean reads = method.equals("GET") || method.equals("HEAD");
        if (!ourOrigin(headers, reads)) {
            return refuse(
                    403, "requests from other pages are not answered; use the page that this server itself serves");
        }
        if (!METHODS.contains(method)) {
            return refuse(405, "only GET, HEAD and POST are served");
        }
        if (headers.containsKey("upgrade") || headers.containsKey("transfer-encoding")) {
            return refuse(400, "neither upgrades nor transfer codings are served");
        }
        Optional<WebAnswer> badLength = lengths(headers, reads);
        if (badLength.isPresent()) {
            return badLength;
        }
        if (path.startsWith("/api/") && !knowsToken(headers)) {
            return refuse(
                    401,
                    "the token of this run is missing: open the page by the address that was printed at the start");
        }
        if (!reads && !isJson(headers)) {
            return refuse(415, "the body has to be application/json");
        }
        return Optional.empty();
    }

    private static Optional<WebAnswer> refuse(int status, String why) {
        return Optional.of(WebAnswer.error(status, why));
    }

    private boolean ourHost(Map<String, List<String>> headers) {
        String host = only(headers, "host");
        return host != null && guard.allowsHost(host);
    }

    /** Checks the origin. A browser sends it at least with every request that may change state. */
    private boolean ourOrigin(Map<String, List<String>> headers, boolean reads) {
        String site = headers.getOrDefault("sec-fetch-site", List.of("none")).getFirst();
        if (!site.equals("same-origin") && !site.equals("none")) {
            return false;
        }
        if (!headers.containsKey("origin")) {
            return reads;
        }
        String origin = only(headers, "origin");
        String host = only(headers, "host");
        return origin != null && host != null && guard.allowsOrigin(origin, host);
    }

    private Optional<WebAnswer> lengths(Map<String, List<String>> headers, boolean reads) {
        List<String> lengths = headers.getOrDefault("content-length", List.of());
        if (lengths.isEmpty()) {
            return reads ? Optional.empty() : refuse(411, "the request needs a Content-Length header");
        }
        String length = lengths.getFirst();
        if (lengths.size() > 1 || !length.matches("[0-9]{1,9}")) {
            return refuse(400, "the request needs exactly one valid Content-Length header");
        }
        if (Integer.parseInt(length) > (reads ? 0 : bodyBytesMax)) {
            return refuse(413, "a body has at most " + (reads ? 0 : bodyBytesMax) + " bytes here");
        }
        return Optional.empty();
    }

    private boolean knowsToken(Map<String, List<String>> headers) {
        String given = only(headers, TOKEN_HEADER.toLowerCase(Locale.ROOT));
        return given != null && RequestGuard.tokenMatches(given, token);
    }

    private static boolean isJson(Map<String, List<String>> headers) {
        String type = only(headers, "content-type");
        return type != null
                && type.toLowerCase(Locale.ROOT).matches("application/json( *; *charset=(utf-8|\"utf-8\"))?");
    }

    /** Returns the value of a header that occurs exactly once, or null. */
    private static @Nullable String only(Map<String, List<String>> headers, String name) {
        List<String> values = headers.get(name);
        return values != null && values.size() == 1 ? values.getFirst() : null;
    }
}
