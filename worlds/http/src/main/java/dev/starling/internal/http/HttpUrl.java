package dev.starling.internal.http;

import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.host.http.UrlText;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL that is parsed as leniently as browsers do: it may have spaces, non-ASCII letters and underscores in the host.
 *
 * @param scheme in lower case
 * @param credentials the decoded {@code user:password}, or empty
 * @param host in lower-case ASCII; an IPv6 address has no brackets
 * @param port the scheme's default if the URL names none
 * @param target the percent-encoded path and query, beginning with a slash
 */
public record HttpUrl(String scheme, String credentials, String host, int port, String target) {
    private static final Pattern AUTHORITY =
            Pattern.compile("(?:(.*)@)?(?:\\[([^\\]]+)\\]|([^:\\[\\]]+))(?::([0-9]{0,5}))?");

    /**
     * Parses an absolute URL.
     *
     * @throws IllegalArgumentException with the reason, and without the password
     */
    public static HttpUrl parse(String text) {
        URI uri = UrlText.toUri(text);
        Matcher authority = AUTHORITY.matcher(uri.getRawAuthority() == null ? "" : uri.getRawAuthority());
        if (!authority.matches()) {
            throw UrlText.invalid(text, "it needs a host, optionally followed by a colon and a port number");
        }
        String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
        String digits = authority.group(4);
        int port = digits == null || digits.isEmpty() ? defaultPort(scheme) : Integer.parseInt(digits);
        if (port < 1 || port > 65_535) {
            throw UrlText.invalid(text, "its port must be 1 to 65535");
        }
        String host = authority.group(2) != null ? authority.group(2) : asciiName(authority.group(3), text);
        String user = authority.group(1) == null ? "" : decode(authority.group(1));
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        return new HttpUrl(
                scheme,
                user.isEmpty() || user.contains(":") ? user : user + ":",
                host.toLowerCase(Locale.ROOT),
                port,
                uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery());
    }

    private static String asciiName(String escaped, String url) {
        try {
            return HostNames.isAddress(escaped) ? escaped : HostNames.parseName(decode(escaped));
        } catch (IllegalArgumentException e) {
            // The reason would quote the host, which in a malformed URL can be a part of the password.
            throw UrlText.invalid(
                    url,
                    "its host is neither a name nor an IP address"
                            + (escaped.contains("%") || escaped.chars().anyMatch(c -> c > 0x7f)
                                    ? "; write an international name in its xn-- form"
                                    : ""));
        }
    }

    private static String decode(String escaped) {
        return URLDecoder.decode(escaped.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static int defaultPort(String scheme) {
        return switch (scheme) {
            case "https", "wss" -> 443;
            case "socks5", "socks5h" -> 1080;
            default -> 80;
        };
    }

    /** Returns whether the scheme uses TLS. */
    public boolean secure() {
        return scheme.equals("https") || scheme.equals("wss");
    }

    /** Returns the value of the {@code Host} header. */
    public String authority() {
        return (host.contains(":") ? "[" + host + "]" : host) + (port == defaultPort(scheme) ? "" : ":" + port);
    }

    /** Returns the scheme, host and port (RFC 6454). */
    public String origin() {
        return scheme + "://" + authority();
    }

    /** Returns the header value for Basic authentication (RFC 7617), if the URL has credentials. */
    public Optional<String> basicAuthorization() {
        return credentials.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
    }

    /** Resolves a {@code Location} header (RFC 3986 §5.2). The credentials are kept only for the same origin. */
    public HttpUrl resolve(String reference) {
        String path = target.split("\\?", 2)[0];
        String absolute;
        if (reference.matches("(?s)[A-Za-z][A-Za-z0-9+.-]*:.*")) {
            absolute = reference;
        } else if (reference.startsWith("//")) {
            absolute = scheme + ":" + reference;
        } else if (reference.startsWith("/")) {
            absolute = origin() + reference;
        } else {
            String base = reference.startsWith("?") ? path : path.substring(0, path.lastIndexOf('/') + 1);
            absolute = origin() + base + reference;
        }
        boolean hasDotSegments = absolute.contains("/./") || absolute.contains("/../");
        HttpUrl next =
                parse(hasDotSegments ? UrlText.toUri(absolute).normalize().toString() : absolute);
        return next.credentials.isEmpty() && next.origin().equals(origin())
                ? new HttpUrl(scheme, credentials, host, port, next.target)
                : next;
    }

    /** Returns the URL without its credentials. */
    @Override
    public String toString() {
        return origin() + target;
    }
}
