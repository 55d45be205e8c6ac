package dev.starling.cli.profile;

import dev.starling.net.FileProblems;
import dev.starling.net.OutputFile;
import dev.starling.peer.PeerException;
import dev.starling.text.Texts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;

/**
 * A TOML file as a list of settings. Changes keep the user's comments and layout. Every failure is a
 * {@link PeerException} with {@code STORAGE} that names the file, and the line if there is one.
 */
public final class TomlFile {
    private static final int BYTES_MAX = 4 << 20;

    private final Path file;
    private final TomlParseResult root;

    private TomlFile(Path file, String text) {
        this.file = file;
        root = Toml.parse(text);
        if (root.hasErrors()) {
            TomlParseError first = root.errors().getFirst();
            throw problem(place(first.position()) + ": this is not valid TOML (" + withoutInput(first) + "); "
                    + (String.valueOf(first.getMessage()).contains("escape")
                            ? "for a path with backslashes, use single quotes"
                            : "a setting has the form key = \"text\", with straight quotes"));
        }
    }

    /** The parser quotes the unexpected text, which may be a part of a password. */
    private static String withoutInput(TomlParseError error) {
        return String.valueOf(error.getMessage())
                .replaceFirst(
                        "(?s)^Unexpected ['\"].*?(, expected|$)",
                        "unexpected text in column " + error.position().column() + "$1");
    }

    public static TomlFile read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(BYTES_MAX + 1);
            if (content.length > BYTES_MAX) {
                throw problem(file + " is larger than 4 MiB, so it is not a Starling TOML file; move it away");
            }
            return new TomlFile(file, Texts.decode(content).replaceAll("\r(?!\n)", "\n"));
        } catch (IOException e) {
            throw problem("cannot read " + file + ": " + FileProblems.text(e));
        } catch (IllegalArgumentException e) {
            throw problem("cannot read " + file + ": " + e.getMessage());
        }
    }

    /** Reads a file, or starts from {@code text} if it does not exist. */
    public static TomlFile readOr(Path file, String text) {
        return Files.exists(file) ? read(file) : new TomlFile(file, text);
    }

    /** Returns all values in the order of their lines. An empty table is listed with the key "". */
    public List<Setting> settings() {
        List<Setting> all = new ArrayList<>();
        collect(root, List.of(), all);
        return List.copyOf(all);
    }

    private void collect(TomlTable table, List<String> above, List<Setting> all) {
        List<String> keys = table.keySet().stream()
                .sorted(Comparator.comparingInt(key -> line(table.inputPositionOf(List.of(key)))))
                .toList();
        Optional<Path> folder = Optional.ofNullable(file.toAbsolutePath().getParent());
        for (String key : keys) {
            List<String> path = with(above, key);
            String origin = place(table.inputPositionOf(List.of(key)));
            Object value = table.get(List.of(key));
            if (!(value instanceof TomlTable inner)) {
                List<@Nullable Object> elements = new ArrayList<>();
                if (value instanceof TomlArray array) {
                    elements.addAll(array.toList());
                } else {
                    elements.add(value);
                }
                List<String> texts =
                        elements.stream().map(one -> text(one, key, origin)).toList();
                all.add(new Setting(path, texts, Setting.Source.FILE, origin, folder));
            } else if (inner.isEmpty()) {
                all.add(new Setting(with(path, ""), List.of(), Setting.Source.FILE, origin, folder));
            } else {
                collect(inner, path, all);
            }
        }
    }

    private static List<String> with(List<String> path, String key) {
        List<String> longer = new ArrayList<>(path);
        longer.add(key);
        return List.copyOf(longer);
    }

    private static String text(@Nullable Object value, String key, String origin) {
        if (value instanceof String || value instanceof Number || value instanceof Boolean) {
            return value.toString();
        }
        throw problem(origin + ": " + key + " must be a text in quotes, a number, true, false, or a list of these;"
                + " a table is written [name], with single brackets");
    }

    private static int line(@Nullable TomlPosition position) {
        return position == null ? Integer.MAX_VALUE : position.line();
    }

    private String place(@Nullable TomlPosition position) {
        return file + (position == null ? "" : ", line " + position.line());
    }

    /** Sets a top-level key to a text, a boolean or a list of texts. */
    public void set(String key, Object value) {
        root.set(List.of(key), value);
    }

    public void remove(String key) {
        root.remove(List.of(key));
    }

    /** Replaces the file atomically. */
    public void write() {
        try {
            OutputFile.replace(file, root.toToml().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw problem("cannot write " + file + ": " + FileProblems.text(e));
        }
    }

    private static PeerException problem(String message) {
        return new PeerException(PeerException.Code.STORAGE, message);
    }
}
