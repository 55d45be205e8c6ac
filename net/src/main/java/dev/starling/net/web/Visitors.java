package dev.starling.net.web;

import dev.starling.net.tcp.WebConnection.Request;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Whose pages may come to a {@link WebDoor}. A browser runs the pages of strangers, and these reach whatever it reaches: by a name of theirs
 * that leads here (DNS rebinding), and by WebSocket, which asks no permission. Programs that are no browsers say no origin, and could say any.
 */
final class Visitors {
    /** Numbers belong to nobody's site; names do. */
    private static final Pattern OUR_HOST =
            Pattern.compile("(localhost|[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?");

    /** Has passwords of servers in it, and is for those alone who may come in. */
    static final String ICE = "/-/ice.json";

    private final Set<String> origins;
    private final Predicate<String> friends;

    /** @param friends origins that are other peers' */
    Visitors(Set<String> origins, Predicate<String> friends) {
        this.origins = origins;
        this.friends = friends;
    }

    /** Why a request is refused; empty when it is not. */
    String refusal(Request request) {
        String host = request.header("host").orElse("");
        if (!OUR_HOST.matcher(host).matches() && !isNamed(host)) {
            return "a page asks for this machine by the name \"" + host + "\", which is not ours";
        }
        if (!request.upgrade() && !request.target().startsWith(ICE)) {
            return "";
        }
        if (!request.headers().containsKey("origin")) {
            return "";
        }
        String origin = request.header("origin").orElse("");
        boolean ours = origin.equals("http://" + host) || origin.equals("https://" + host);
        if (ours || origins.contains("*") || origins.contains(origin) || friends.test(origin)) {
            return "";
        }
        return origin.equals("null") || origin.equals("file://")
                ? "a page without a site, such as a file, wants to come in; serve it by HTTP and allow that origin"
                : "a page of " + origin + " wants to come in, which was not allowed";
    }

    /** A server in front of us passes on the name by which it is known. */
    private boolean isNamed(String host) {
        return origins.contains("*")
                || origins.stream()
                        .anyMatch(origin -> host(origin).filter(host::equals).isPresent());
    }

    private static Optional<String> host(String origin) {
        try {
            return Optional.ofNullable(URI.create(origin).getRawAuthority());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
