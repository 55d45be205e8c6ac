package dev.starling.cli.seed;

import dev.starling.admission.AllowList;
import dev.starling.cli.frame.CliCommand;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TomlContent;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the clients that the allow-lists of an invalid {@code [seed]} table still name. */
final class NamedClients {
    private NamedClients() {}

    /** Returns the lists by their keys, without those that a flag or a variable overrides. */
    static Map<String, AllowList> read(CliCommand seed, Path file) {
        Map<String, String> environment = seed.shell().environment();
        Contacts contacts = Contacts.readOrNone(environment);
        Map<String, AllowList> lists = new HashMap<>();
        for (Setting setting : settingsOf(file)) {
            String option = "--" + setting.key();
            boolean overridden = (seed.given().contains(option)
                            && !seed.configuration().provides(option))
                    || !seed.shell().variable(Setting.variable(setting.path())).isEmpty();
            if (setting.table().equals(List.of("seed")) && setting.key().endsWith("-allow") && !overridden) {
                List<String> entries = setting.values().stream()
                        .flatMap(value -> Arrays.stream(value.split(",")))
                        .flatMap(entry -> resolve(entry.strip(), contacts).stream())
                        .toList();
                lists.merge(
                        setting.key(),
                        entries.isEmpty() ? AllowList.CLOSED : AllowList.parse(entries),
                        AllowList::intersect);
            }
        }
        return lists;
    }

    private static List<Setting> settingsOf(Path file) {
        try {
            return TomlContent.read(file).settings();
        } catch (PeerException reportedByTheReload) {
            return List.of();
        }
    }

    private static Optional<String> resolve(String entry, Contacts contacts) {
        try {
            String resolved = Contacts.isName(entry) || Ticket.isTicket(entry) || entry.startsWith("/")
                    ? contacts.resolve(entry).peerId().toString()
                    : entry;
            AllowList.parse(List.of(resolved));
            return Optional.of(resolved);
        } catch (PeerException | IllegalArgumentException namesNoClient) {
            return Optional.empty();
        }
    }
}
