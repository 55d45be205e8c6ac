package dev.starling.cli.seed;

import dev.starling.cli.frame.CliCommand;
import dev.starling.config.AllowList;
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
    /** The key of each service's allow-list. */
    static final List<String> KEYS = AdmissionOptions.allowListKeys();

    private NamedClients() {}

    /**
     * Returns the lists by their keys. A list counts only under its exact key and table. One that the file cannot decide is open,
     * because a flag or a variable overrides it, or the file is unreadable or blank.
     */
    static Map<String, AllowList> read(CliCommand seed, Path file) {
        Contacts contacts = Contacts.readOrNone(seed.shell().environment());
        Optional<TomlContent> content = contentOf(file);
        Map<String, AllowList> lists = new HashMap<>();
        for (Setting setting : content.map(TomlContent::settings).orElse(List.of())) {
            if (setting.table().equals(List.of("seed")) && KEYS.contains(setting.key())) {
                lists.merge(setting.key(), listOf(setting, contacts), AllowList::intersect);
            }
        }
        KEYS.stream()
                .filter(key -> content.isEmpty() || isOverridden(seed, key))
                .forEach(key -> lists.put(key, AllowList.OPEN));
        return lists;
    }

    private static boolean isOverridden(CliCommand seed, String key) {
        return (seed.given().contains("--" + key) && !seed.configuration().provides("--" + key))
                || !seed.shell()
                        .variable(Setting.variable(List.of("seed", key)))
                        .isEmpty();
    }

    private static AllowList listOf(Setting setting, Contacts contacts) {
        List<String> entries = setting.values().stream()
                .flatMap(value -> Arrays.stream(value.split(",")))
                .flatMap(entry -> resolve(entry.strip(), contacts).stream())
                .toList();
        return entries.isEmpty() ? AllowList.CLOSED : AllowList.parse(entries);
    }

    private static Optional<TomlContent> contentOf(Path file) {
        try {
            return Optional.of(TomlContent.read(file)).filter(content -> !content.blank());
        } catch (PeerException reportedByTheReload) {
            return Optional.empty();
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
