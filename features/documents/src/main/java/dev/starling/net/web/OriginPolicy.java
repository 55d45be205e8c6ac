package dev.starling.net.web;

import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.RequestGuard;
import dev.starling.internal.http.RequestTarget;
import java.net.InetAddress;
import java.util.Set;
import java.util.function.Predicate;

/** The access policy of a {@link RoomServer}. Any site may load its scripts, but only allowed origins may join a room or read credentials. */
final class OriginPolicy {
    /** This route returns TURN passwords. */
    static final String ICE = "/-/ice.json";

    private final RequestGuard guard;
    private final Predicate<InetAddress> thisMachine;

    /**
     * Creates the policy.
     *
     * @param peers tests whether an origin belongs to another peer in the same rooms
     * @param thisMachine tests whether a client's request has crossed no network
     */
    OriginPolicy(Set<String> origins, Predicate<String> peers, Predicate<InetAddress> thisMachine) {
        this.thisMachine = thisMachine;
        guard = RequestGuard.forOrigins(origins, peers);
    }

    /** Returns why the request is refused, or an empty string if it is allowed. */
    String refusal(HttpExchange request, RequestTarget target) {
        String host = request.header("host").orElse("");
        if (!guard.allowsHost(host)) {
            return "a page addresses this machine by the unknown host name \"" + host
                    + "\"; use the printed address, or set the public URL";
        }
        if (!target.query().getOrDefault("password", "").isEmpty() && !isEncrypted(request)) {
            return "a client on another machine has sent a password unencrypted; use https:// or wss:// with the same port,"
                    + " or let a TLS proxy set X-Forwarded-Proto";
        }
        boolean restricted = request.hasHeader("upgrade") || target.path().startsWith(ICE);
        if (!restricted || !request.hasHeader("origin")) {
            return "";
        }
        String origin = request.header("origin").orElse("");
        // This server or a reverse proxy may serve the server's own page over TLS.
        if (guard.allowsOrigin(origin, host) || origin.equals("https://" + host)) {
            return "";
        }
        return origin.equals("null") || origin.equals("file://")
                ? "a page without a site, such as a file, tried to connect; serve it by HTTP and allow that origin"
                : SettingHint.ORIGINS.after(
                        "a page of " + origin + " tried to connect, but that origin is not allowed");
    }

    /**
     * Tests whether a request has crossed no network in the clear, or has come through a TLS proxy. A client could forge those headers,
     * but the purpose is only that a wrong URL fails at once, instead of exposing the password with each connection.
     */
    private boolean isEncrypted(HttpExchange request) {
        return request.isEncrypted()
                || thisMachine.test(request.remote().getAddress())
                || request.head().has("x-forwarded-proto", "https")
                || request.header("origin").orElse("").startsWith("https://");
    }
}
