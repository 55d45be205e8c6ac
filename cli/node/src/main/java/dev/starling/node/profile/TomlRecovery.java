package dev.starling.node.profile;

import dev.starling.internal.core.text.Texts;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads an invalid TOML file one statement at a time, so that each mistake concerns only its own key or table. The parser's own error
 * recovery does not say which table an error belongs to, and an allow-list must never move to another table.
 */
final class TomlRecovery {
    /** A file with more mistakes is something other than a damaged TOML file. */
    private static final int MISTAKES_MAX = 1000;

    private static final String ONLY_ONCE =
            "each table and each key may appear only once, so merge the two or rename one";

    /** A header, as the setting of an empty table, and the settings below it. */
    private record Section(Setting header, List<Setting> settings) {
        Set<Map.Entry<List<String>, List<String>>> content() {
            return settings.stream()
                    .map(one -> Map.entry(one.path(), one.values()))
                    .collect(Collectors.toSet());
        }
    }

    private final Path file;
    private final String text;
    private final TomlContent.Layout layout;
    private final List<Mistake> mistakes = new ArrayList<>();

    TomlRecovery(Path file, byte[] bytes, TomlContent.Layout layout) {
        this.file = file;
        this.layout = layout;
        String decoded;
        try {
            decoded = TomlFile.decode(file, bytes);
        } catch (PeerException wrongEncoding) {
            if (Texts.isUtf16(bytes, bytes.length)) {
                // No setting is readable, so a command must not run as if only one were invalid.
                throw wrongEncoding;
            }
            addUnplaced(wrongEncoding);
            decoded = Texts.decodeLeniently(bytes);
        }
        text = decoded.replaceAll("\r\n?", "\n");
    }

    private void addUnplaced(PeerException cause) {
        mistakes.add(new Mistake(Mistake.Kind.INVALID, List.of(), "", String.valueOf(cause.getMessage())));
    }

    /** @param refusal the parser's error for the whole file */
    TomlContent read(PeerException refusal) {
        List<Section> sections = new ArrayList<>();
        sections.add(new Section(setting(List.of(""), List.of(), file.toString()), new ArrayList<>()));
        for (TomlStatement statement : TomlStatement.split(text)) {
            if (beginsTable(statement)) {
                sections.add(new Section(parse(statement, List.of()).getFirst(), new ArrayList<>()));
            } else {
                sections.getLast()
                        .settings()
                        .addAll(parse(statement, sections.getLast().header().table()));
            }
            if (mistakes.size() > MISTAKES_MAX) {
                throw refusal;
            }
        }
        List<Setting> settings = merge(sections);
        if (mistakes.isEmpty()) {
            addUnplaced(refusal);
        }
        return new TomlContent(settings, List.copyOf(mistakes), /* blank= */ false);
    }

    private boolean beginsTable(TomlStatement statement) {
        return statement.isHeader() && (layout == TomlContent.Layout.TABLES || statement.isBracketedName());
    }

    private List<Setting> parse(TomlStatement statement, List<String> table) {
        try {
            List<Setting> parsed = new TomlFile(file, statement.text(), statement.from())
                    .settings().stream()
                            .map(one -> setting(join(table, one.path()), one.values(), one.origin()))
                            .toList();
            parsed.stream()
                    .filter(one -> one.values().stream().anyMatch(value -> value.indexOf('\ufffd') >= 0))
                    .forEach(one -> mistakes.add(
                            Mistake.of(one, one.origin() + ": this value is not UTF-8; save the file as UTF-8")));
            return parsed;
        } catch (PeerException malformed) {
            String origin = file + ", line " + (statement.from() + 1);
            Setting apparent = beginsTable(statement)
                    ? setting(join(statement.apparentName(), List.of("")), List.of(), origin)
                    : setting(join(table, statement.apparentName()), statement.apparentValues(), origin);
            mistakes.add(Mistake.of(apparent, String.valueOf(malformed.getMessage())));
            return List.of(apparent);
        }
    }

    private List<Setting> merge(List<Section> sections) {
        Map<List<String>, Section> tables = new HashMap<>();
        Map<List<String>, Setting> keys = new HashMap<>();
        List<Setting> all = new ArrayList<>();
        for (Section section : sections) {
            Setting header = section.header();
            Section first = tables.putIfAbsent(header.table(), section);
            if (first != null) {
                addRepetition(header, first.content().equals(section.content()));
            } else if (section.settings().isEmpty() && !header.table().isEmpty()) {
                all.add(header);
            }
            for (Setting setting : section.settings()) {
                Setting earlier = keys.putIfAbsent(setting.path(), setting);
                boolean same = earlier != null && earlier.values().equals(setting.values());
                if (!same) {
                    all.add(setting);
                }
                if (earlier != null && (first == null || !same)) {
                    addRepetition(setting, same);
                }
            }
        }
        return List.copyOf(all);
    }

    private void addRepetition(Setting setting, boolean same) {
        String what = setting.key().isEmpty() ? "[" + String.join(".", setting.table()) + "]" : setting.key();
        mistakes.add(new Mistake(
                same ? Mistake.Kind.REDUNDANT : Mistake.Kind.INVALID,
                setting.table(),
                setting.key(),
                setting.origin() + ": this is not valid TOML (" + what + " is repeated); " + ONLY_ONCE));
    }

    /** Deletes the lines of the matching keys, also below a stray header, and returns whether there were any. */
    boolean remove(Predicate<String> key) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        List<TomlStatement> matching = TomlStatement.split(text).stream()
                .filter(statement -> !beginsTable(statement))
                .filter(statement ->
                        parse(statement, List.of()).stream().map(Setting::name).anyMatch(key))
                .toList();
        if (matching.isEmpty()) {
            return false;
        }
        matching.reversed()
                .forEach(statement ->
                        lines.subList(statement.from(), statement.to()).clear());
        TomlFile.writeEvenIfFull(file, String.join("\n", lines));
        return true;
    }

    private Setting setting(List<String> path, List<String> values, String origin) {
        return new Setting(
                path,
                values,
                Setting.Source.FILE,
                origin,
                Optional.ofNullable(file.toAbsolutePath().getParent()));
    }

    private static List<String> join(List<String> table, List<String> below) {
        return Stream.concat(table.stream(), below.stream()).toList();
    }
}
