package dev.starling.internal.http;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The Host, Origin and token checks of all local web servers.
 *
 * <p>A browser runs untrusted pages, and they can send requests to any server that the browser reaches. With DNS rebinding, such a page
 * can even read the responses, but the Host header then has the attacker's domain name. Other cross-site requests carry the page's
 * Origin. Programs other than browsers can send any headers, so only a token keeps them out.
 */
public final class RequestGuard {
    private static final String PORT = "(:[0-9]{1,5})?";
    private static final Pattern FINAL_PORT = Pattern.compile(":[0-9]{1,5}$");
    private static final Pattern ADDRESS =
            Pattern.compile("(localhost|[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-f:.]+])" + PORT);
    /** An attacker cannot register these: single labels, and the suffixes of RFC 6762, RFC 8375 and common routers. */
    private static final Pattern LOCAL_NAME = Pattern.compile(
            "[a-z0-9_-]+|[a-z0-9_.-]+\\.(local|localdomain|lan|home|corp|internal|home\\.arpa|fritz\\.box)");

    private final Predicate<String> hosts;
    private final Predicate<String> foreignOrigins;

    private RequestGuard(Predicate<String> hosts, Predicate<String> foreignOrigins) {
        this.hosts = hosts;
        this.foreignOrigins = foreignOrigins;
    }

    /** Returns a guard for a server on loopback that only its own page may use. */
    public static RequestGuard forLoopback(int port) {
        Set<String> names = Set.of("localhost", "127.0.0.1", "[::1]");
        return new RequestGuard(
                host -> (port == 80 && names.contains(host))
                        || names.stream().anyMatch(name -> host.equals(name + ":" + port)),
                origin -> false);
    }

    /**
     * Returns a guard for a server that people reach by an IP address or a local name, and that only its own page may
     * use.
     */
    public static RequestGuard forLocalNetwork() {
        return forLocalNetwork(Set.of());
    }

    /** Like {@link #forLocalNetwork()}, but also accepts the given DNS names as the host, with any port. */
    public static RequestGuard forLocalNetwork(Set<String> names) {
        return new RequestGuard(
                host -> {
                    String name = FINAL_PORT.matcher(lowerCase(host)).replaceFirst("");
                    return isAddress(host)
                            || LOCAL_NAME.matcher(name).matches()
                            || names.stream().anyMatch(name::equalsIgnoreCase);
                },
                origin -> false);
    }

    /**
     * Returns a guard for a server that other sites may use too.
     *
     * @param origins the sites that the user has allowed, or {@code *} for all; their names are also accepted as the
     *     host, because a reverse proxy passes its own name on
     * @param peers tests whether an origin belongs to a trusted peer
     */
    public static RequestGuard forOrigins(Set<String> origins, Predicate<String> peers) {
        boolean all = origins.contains("*");
        return new RequestGuard(
                host -> all || isAddress(host) || origins.stream().anyMatch(origin -> hasAuthority(origin, host)),
                origin -> all || origins.contains(origin) || peers.test(origin));
    }

    /** Tests the value of a Host header, which is empty if the request has none or several. */
    public boolean allowsHost(String host) {
        return hosts.test(host);
    }

    /** Tests the value of an Origin header in a request whose host is allowed. */
    public boolean allowsOrigin(String origin, String host) {
        return origin.equals("http://" + host) || foreignOrigins.test(origin);
    }

    /** Compares in constant time. */
    public static boolean tokenMatches(String given, String expected) {
        return MessageDigest.isEqual(given.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean isAddress(String host) {
        return ADDRESS.matcher(lowerCase(host)).matches();
    }

    private static String lowerCase(String host) {
        return host.toLowerCase(Locale.ROOT);
    }

    private static boolean hasAuthority(String origin, String host) {
        try {
            return host.equals(URI.create(origin).getRawAuthority());
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
