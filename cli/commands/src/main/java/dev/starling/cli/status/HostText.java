package dev.starling.cli.status;

import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.cli.space.SpaceFields;
import dev.starling.encoding.Multiaddr;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/**
 * Formats the status of one host or seed.
 *
 * <p>These methods must stay outside the command's class. Every command reflects on that class to check a table
 * {@code [status]} in the configuration file, and some commands run without the jar of {@link JsonNode}.
 */
public final class HostText {
    private static final int CONNECTIONS_SHOWN = 20;

    private HostText() {}

    private static boolean allLoopback(JsonNode addresses) {
        return addresses
                .valueStream()
                .map(address -> Multiaddr.parse(address.asString()).endpoint())
                .allMatch(at -> at.filter(place -> place.ip().isLoopback()).isPresent());
    }

    /** @param brief whether to omit the lists of addresses and connections */
    public static String of(JsonNode status, TextStyle paint, boolean brief) {
        List<String> lines = new ArrayList<>();
        lines.add(paint.strong(status.path("command").asString() + " "
                        + status.path("peerId").asString()) + ", process "
                + status.path("pid").asLong() + ", for "
                + Durations.text(Duration.ofSeconds(status.path("uptimeS").asLong())));
        lines.add("reached      "
                + switch (status.path("reached").asString()) {
                    case "directly" -> "publicly";
                    case "by-relay" -> "from other networks through a relay";
                    default -> allLoopback(status.path("addrs")) ? "by this machine only" : "by the local network only";
                });
        if (!brief) {
            status.path("addrs").forEach(address -> lines.add("  " + address.asString()));
        }
        if (!status.path("nat").asString("").isEmpty()) {
            lines.add("seen         " + status.path("nat").asString());
        }
        if (status.path("links").asLong() > 0) {
            lines.add("links        " + status.path("links").asLong() + " of the Stream Relay Protocol, NAT "
                    + status.path("natType").asString());
        }
        for (JsonNode space : status.path("spaces")) {
            lines.add("space        "
                    + TerminalText.inline(SpaceFields.text(
                            space.path("id").asString(),
                            space.path("name").asString(),
                            space.path("role").asString(),
                            space.path("connected").asInt(),
                            space.path("bytes").asLong())));
        }
        JsonNode connections = status.path("connections");
        lines.add("connections  " + connections.size());
        if (brief) {
            lines.add(paint.faint("(--json lists the addresses and the connections)"));
            return String.join("\n", lines);
        }
        int shown = 0;
        for (JsonNode connection : connections) {
            if (shown++ == CONNECTIONS_SHOWN) {
                lines.add("  … and " + (connections.size() - CONNECTIONS_SHOWN) + " more (--json shows all)");
                break;
            }
            lines.add("  " + (connection.path("direction").asString().equals("outbound") ? "to   " : "from ")
                    + TerminalText.inline(connection.path("address").asString()) + "/p2p/"
                    + connection.path("peerId").asString() + "  "
                    + connection.path("method").asString() + ", "
                    + connection.path("streams").asLong()
                    + (connection.path("streams").asLong() == 1 ? " stream" : " streams"));
            if (connection.has("reason")) {
                lines.add(
                        "       preferred because " + connection.path("reason").asString());
            }
            if (connection.has("quic")) {
                lines.add("       " + measurements(connection.path("quic")));
            }
        }
        return String.join("\n", lines);
    }

    private static String measurements(JsonNode counters) {
        return String.format(
                Locale.ROOT,
                "round trip %.1f ms, %d of %d packets lost, window %d KiB, MTU %d",
                counters.path("rtt-us").asLong() / 1e3,
                counters.path("packets-lost").asLong(),
                counters.path("packets-sent").asLong(),
                counters.path("window-bytes").asLong() >> 10,
                counters.path("mtu-bytes").asLong());
    }
}
