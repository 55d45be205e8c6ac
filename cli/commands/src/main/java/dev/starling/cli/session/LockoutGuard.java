package dev.starling.cli.session;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Prompts;
import dev.starling.node.profile.AccessLoss;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.SshConfig;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Says who loses access before a change of the profile ends an open connection or excludes the last SSH client, and asks on a terminal. */
public final class LockoutGuard {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private LockoutGuard() {}

    /** Checks a change of the contacts, and throws if the user declines it. */
    public static void checkContacts(CliCommand command, Console console, Contacts before, Contacts after) {
        List<Setting> settings = command.configuration().inFile();
        check(command, console, new AccessLoss.Rules(settings, before), new AccessLoss.Rules(settings, after));
    }

    /** Checks a change of the configuration file, and throws if the user declines it. */
    static void checkSettings(CliCommand command, Console console, List<Setting> before, List<Setting> after) {
        Contacts contacts = Contacts.readOrNone(command.shell().environment());
        check(command, console, new AccessLoss.Rules(before, contacts), new AccessLoss.Rules(after, contacts));
    }

    private static void check(CliCommand command, Console console, AccessLoss.Rules before, AccessLoss.Rules after) {
        List<AccessLoss> losses = AccessLoss.between(before, after);
        List<String> redirected = AccessLoss.redirected(before, after);
        List<JsonNode> tunnels =
                losses.isEmpty() && redirected.isEmpty() ? List.of() : exposedTunnels(command, console);
        List<String> sentences = new ArrayList<>();
        for (String tunnel : redirected) {
            List<String> connected = connectedTo(tunnel, tunnels);
            if (!connected.isEmpty()) {
                sentences.add("the new target of " + tunnel + " ends the open connections of "
                        + String.join(", ", connected) + ", who cannot return unless that target works");
            }
        }
        for (AccessLoss loss : losses) {
            List<String> connected = connectedTo(loss.tunnel(), tunnels).stream()
                    .filter(loss.names()::contains)
                    .toList();
            boolean locksOut = loss.last() && loss.tunnel().equals(SshConfig.SERVICE);
            if (locksOut || !connected.isEmpty()) {
                sentences.add(String.join(", ", loss.names()) + " will lose access to " + loss.tunnel()
                        + (connected.isEmpty()
                                ? ""
                                : ", which ends the open connections of " + String.join(", ", connected))
                        + (locksOut ? ", and no peer can then log in" : ""));
            }
        }
        if (!sentences.isEmpty()) {
            Prompts.warnBefore(command.shell(), console, String.join("; ", sentences));
        }
    }

    private static List<String> connectedTo(String name, List<JsonNode> tunnels) {
        return tunnels.stream()
                .filter(tunnel -> tunnel.path("name").asString().equals(name))
                .flatMap(tunnel -> tunnel.path("peers").valueStream())
                .map(JsonNode::asString)
                .toList();
    }

    private static List<JsonNode> exposedTunnels(CliCommand command, Console console) {
        try {
            return RunningUp.client(command, console).stream()
                    .flatMap(up -> up.status(STATUS_TIMEOUT).stream())
                    .flatMap(line -> new JsonMapper()
                            .readTree(line)
                            .path(ProfileStatusFields.TUNNELS)
                            .valueStream())
                    .filter(tunnel -> tunnel.path("role").asString().equals("expose"))
                    .toList();
        } catch (PeerException e) {
            console.note("'starling up' has not said which connections are open: " + e.getMessage());
            return List.of();
        }
    }
}
