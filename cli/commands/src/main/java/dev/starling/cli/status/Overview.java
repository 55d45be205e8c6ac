package dev.starling.cli.status;

import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.cli.frame.VisibleEscapes;
import dev.starling.internal.core.text.SizeText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** One line for each contact and each tunnel, added up over the user's processes. */
public final class Overview {
    private static final List<String> PATHS_BEST_FIRST = List.of("direct", "relayed", "none");
    private static final Pattern WRAPPED_LINE = Pattern.compile("\\S.{0,63}(?= |$)|\\S{1,64}");
    private static final List<String> SUMS = List.of("connections", "waitingConnections", "sentBytes", "receivedBytes");

    private final Map<String, ObjectNode> contacts = new TreeMap<>();
    private final Map<String, ObjectNode> tunnels = new LinkedHashMap<>();

    Overview() {}

    void add(JsonNode moreContacts, JsonNode moreTunnels) {
        moreContacts.forEach(one -> contacts.merge(text(one, "name"), (ObjectNode) one, Overview::merge));
        for (JsonNode one : moreTunnels) {
            String key =
                    text(one, "name") + " " + text(one, "address") + (isExposed(one) ? "" : " " + one.path("peers"));
            tunnels.merge(key, (ObjectNode) one, Overview::merge);
        }
    }

    private static ObjectNode merge(ObjectNode one, ObjectNode other) {
        boolean otherIsBetter =
                PATHS_BEST_FIRST.indexOf(text(other, "path")) < PATHS_BEST_FIRST.indexOf(text(one, "path"));
        ObjectNode best = otherIsBetter ? other : one;
        ObjectNode rest = otherIsBetter ? one : other;
        SUMS.forEach(field -> best.put(field, number(one, field) + number(other, field)));
        if (number(rest, "lastSeenMs") > number(best, "lastSeenMs")) {
            best.put("lastSeenMs", number(rest, "lastSeenMs"));
        }
        for (String field : List.of("services", "peers")) {
            if (best.path(field) instanceof ArrayNode all) {
                texts(rest, field).stream()
                        .filter(name -> !texts(best, field).contains(name))
                        .forEach(all::add);
            }
        }
        return best;
    }

    public boolean hasTunnels() {
        return !tunnels.isEmpty();
    }

    /** Returns the events {@code contact} and {@code tunnel}. */
    public List<String> json() {
        return all().map(event -> VisibleEscapes.in(event.toString())).toList();
    }

    private Stream<ObjectNode> all() {
        return Stream.concat(contacts.values().stream(), tunnels.values().stream());
    }

    public List<String> text(TextStyle paint) {
        int width = all().mapToInt(one -> text(one, "name").length()).max().orElse(0);
        return all().map(one -> paint.strong(TerminalText.inline(text(one, "name")))
                        + " ".repeat(width - text(one, "name").length() + 2)
                        + TerminalText.inline(String.join("; ", one.has("role") ? tunnel(one) : contact(one)))
                        + reason(one, width + 2))
                .toList();
    }

    /** Returns the reason for the choice of a path, or for its absence, on indented lines. A tunnel does not repeat that of its contact. */
    private String reason(JsonNode event, int indent) {
        if (texts(event, "peers").stream().anyMatch(contacts::containsKey)) {
            return "";
        }
        return WRAPPED_LINE
                .matcher(TerminalText.inline(text(event, "reason")))
                .results()
                .map(line -> "\n" + " ".repeat(indent) + line.group().strip())
                .collect(Collectors.joining());
    }

    private static List<String> contact(JsonNode contact) {
        List<String> parts = new ArrayList<>(List.of(path(contact)));
        if (text(contact, "path").equals("none") && contact.has("lastSeenMs")) {
            parts.add(
                    "last seen " + ago(Duration.ofMillis(System.currentTimeMillis() - number(contact, "lastSeenMs"))));
        }
        if (number(contact, "connections") > 0) {
            parts.add(connections(contact) + " (" + String.join(", ", texts(contact, "services")) + ")");
        }
        addTraffic(contact, parts);
        return parts;
    }

    private static List<String> tunnel(JsonNode tunnel) {
        String peers = String.join(", ", texts(tunnel, "peers"));
        String address = text(tunnel, "address");
        List<String> parts = new ArrayList<>();
        parts.add(
                isExposed(tunnel)
                        ? "exposes " + address
                        : "at " + peers + ", from " + (address.isEmpty() ? "stdio" : address));
        if (tunnel.has("problem")) {
            parts.add("not running: " + text(tunnel, "problem"));
            return parts;
        }
        if (tunnel.has("path")) {
            parts.add(path(tunnel));
        }
        parts.add(connections(tunnel) + (isExposed(tunnel) && !peers.isEmpty() ? " from " + peers : ""));
        addTraffic(tunnel, parts);
        return parts;
    }

    private static String path(JsonNode event) {
        String path = text(event, "path");
        if (path.equals("none")) {
            return "not connected";
        }
        return path
                + (path.equals("direct") ? " (" + text(event, "method") + "), " : ", ")
                + (event.has("rttMs")
                        ? String.format(
                                Locale.ROOT, "%.1f ms", event.path("rttMs").asDouble())
                        : "not responding");
    }

    private static String connections(JsonNode event) {
        long count = number(event, "connections");
        long waiting = number(event, "waitingConnections");
        return count
                + (count == 1 ? " connection" : " connections")
                + (waiting > 0 ? ", " + waiting + " waiting to resume" : "");
    }

    private static void addTraffic(JsonNode event, List<String> parts) {
        long sent = number(event, "sentBytes");
        long received = number(event, "receivedBytes");
        if (sent + received > 0) {
            parts.add("sent " + SizeText.of((double) sent) + ", received " + SizeText.of((double) received));
        }
    }

    private static String ago(Duration time) {
        if (time.toDays() >= 2) {
            return time.toDays() + " days ago";
        }
        if (time.toHours() >= 2) {
            return time.toHours() + " hours ago";
        }
        return time.toMinutes() >= 2 ? time.toMinutes() + " minutes ago" : Math.max(0, time.toSeconds()) + " s ago";
    }

    private static boolean isExposed(JsonNode tunnel) {
        return text(tunnel, "role").equals("expose");
    }

    private static String text(JsonNode event, String field) {
        return event.path(field).asString("");
    }

    private static long number(JsonNode event, String field) {
        return event.path(field).asLong(0);
    }

    private static List<String> texts(JsonNode event, String field) {
        return event.path(field).valueStream().map(JsonNode::asString).toList();
    }
}
