package dev.starling.cli.peer;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Paint;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.Multiaddr;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code starling status}. */
@Command(
        header = "Ask the hosts and seeds that you run on this machine how they are.",
        description = {
            "Tells of each 'starling host' and 'starling seed' of yours where others reach it, with whom it is connected, and"
                    + " by which way.",
            "",
            "With --json one line each: {\"event\":\"status\",\"command\",\"pid\",\"uptimeS\",\"peerId\",\"addrs\",\"reached\","
                    + "\"nat\",\"natType\",\"links\",\"connections\":[{\"peerId\",\"address\",\"direction\",\"path\",\"method\","
                    + "\"streams\"}],\"counters\"}."
        },
        footer = {"  starling status", "  starling status --json"})
public final class StatusCommand extends CliCommand {
    private static final int CONNECTIONS_SHOWN = 20;

    public StatusCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        List<String> answers = shell().worlds().running(shell().environment());
        if (answers.isEmpty()) {
            throw new CommandFailed("no host or seed of yours runs on this machine; begin one with 'starling host'");
        }
        for (String answer : answers) {
            console.out().lineNow(console.json() ? answer : text(new JsonMapper().readTree(answer), console.paint()));
        }
        return ExitCode.DONE;
    }

    private static boolean onlyHere(JsonNode addresses) {
        return addresses
                .valueStream()
                .map(address -> Multiaddr.parse(address.asString()).endpoint())
                .allMatch(at -> at.filter(place -> place.ip().isLoopback()).isPresent());
    }

    private static String text(JsonNode said, Paint paint) {
        List<String> lines = new ArrayList<>();
        lines.add(paint.strong(said.path("command").asString() + " "
                        + said.path("peerId").asString()) + ", process "
                + said.path("pid").asLong() + ", for "
                + Durations.text(Duration.ofSeconds(said.path("uptimeS").asLong())));
        lines.add("reached      "
                + switch (said.path("reached").asString()) {
                    case "directly" -> "by everybody";
                    case "by-relay" -> "by everybody, by way of a relay";
                    default -> onlyHere(said.path("addrs")) ? "by this machine only" : "by the local network only";
                });
        said.path("addrs").forEach(address -> lines.add("  " + address.asString()));
        if (!said.path("nat").asString("").isEmpty()) {
            lines.add("seen         " + said.path("nat").asString());
        }
        if (said.path("links").asLong() > 0) {
            lines.add("links        " + said.path("links").asLong() + " of the Stream Relay Protocol, NAT "
                    + said.path("natType").asString());
        }
        JsonNode connections = said.path("connections");
        lines.add("connections  " + connections.size());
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
                    + connection.path("streams").asLong() + " streams");
        }
        return String.join("\n", lines);
    }
}
