package dev.starling.node.profile;

import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.tomlj.MutableTomlArray;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlComment;
import org.tomlj.TomlInvalidTypeException;
import org.tomlj.TomlKeyValue;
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
    private final int linesBefore;

    /** @param linesBefore the number of the file's lines that precede the text */
    TomlFile(Path file, String text, int linesBefore) {
        this.file = file;
        this.linesBefore = linesBefore;
        root = Toml.parse(text);
        if (root.hasErrors()) {
            TomlParseError first = root.errors().getFirst();
            throw problem(place(first.position()) + ": this is not valid TOML (" + withoutInput(first) + "); "
                    + advice(first, text));
        }
    }

    private static String advice(TomlParseError error, String text) {
        String message = String.valueOf(error.getMessage());
        if (message.contains("previously defined")) {
            return "each table and each key may appear only once, so merge the two or rename one";
        }
        String line =
                text.lines().skip(error.position().line() - 1L).findFirst().orElse("");
        int character = line.codePoints()
                .skip(error.position().column() - 1L)
                .findFirst()
                .orElse(' ');
        if (Character.toString(character).matches("[\\p{Z}\\p{Cc}\\p{Cf}&&[^ \\t]]")) {
            return String.format(
                    Locale.ROOT,
                    "column %d has the invisible character U+%04X %s; delete it, or type a plain space instead",
                    error.position().column(),
                    character,
                    Character.getName(character));
        }
        return message.contains("escape")
                ? "for a path with backslashes, use single quotes"
                : "a setting has the form key = \"text\", with straight quotes";
    }

    /** The parser quotes the unexpected text, which may be a part of a password. */
    private static String withoutInput(TomlParseError error) {
        return String.valueOf(error.getMessage())
                .replaceFirst(
                        "(?s)^Unexpected ['\"].*?(, expected|$)",
                        "unexpected text in column " + error.position().column() + "$1");
    }

    public static TomlFile read(Path file) {
        return new TomlFile(file, decode(file, bytesOf(file)), 0);
    }

    static byte[] bytesOf(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(BYTES_MAX + 1);
            if (content.length > BYTES_MAX) {
                throw problem(file + " is larger than 4 MiB, so it is not a Starling TOML file; move it away");
            }
            return content;
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException && ProfileFiles.mayExist(file)
                    ? "a symbolic link in its path leads nowhere; restore the link's target, or remove the link"
                    : FileProblems.text(e);
            throw new PeerException(PeerException.Code.STORAGE, "cannot read " + file + ": " + reason, e);
        }
    }

    static String decode(Path file, byte[] content) {
        try {
            return Texts.decode(content).replaceAll("\r(?!\n)", "\n");
        } catch (IllegalArgumentException e) {
            throw problem("cannot read " + file + ": " + e.getMessage());
        }
    }

    /** Reads a file, or starts from {@code text} if it does not exist. */
    public static TomlFile readOr(Path file, String text) {
        return Files.notExists(file) ? new TomlFile(file, text, 0) : read(file);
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
        return file + (position == null ? "" : ", line " + (linesBefore + position.line()));
    }

    /** Sets a top-level key to a text, a boolean or a list of texts. */
    public void set(String key, Object value) {
        set(List.of(key), value);
    }

    /** Sets a key, and creates its tables if necessary. */
    public void set(List<String> path, Object value) {
        try {
            if (root.isTable(path)) {
                throw problem(String.join(".", path) + " is a table; name one of its keys");
            }
            root.set(path, value);
        } catch (TomlInvalidTypeException e) {
            throw problem("cannot set " + String.join(".", path) + " in " + file + ": " + e.getMessage());
        }
    }

    /** Replaces a text, or each element of a list, so that the comments within the list stay. */
    public void replaceValues(List<String> path, List<String> values) {
        if (root.get(path) instanceof MutableTomlArray list) {
            for (int i = 0; i < values.size(); i++) {
                list.set(i, values.get(i));
            }
        } else {
            root.set(path, values.getFirst());
        }
    }

    /** Divides a name such as {@code expose.ssh.allow}, or throws {@link IllegalArgumentException}. */
    public static List<String> pathOf(String dottedName) {
        return Toml.parseDottedKey(dottedName);
    }

    /** Repeats a top-level key under another name on the next line, with the comment at its end. */
    void duplicate(String key, String copy) {
        List<String> path = List.of(key);
        root.insertAfter(path, copy, Objects.requireNonNull(root.get(path)));
        Optional.ofNullable(root.entry(path))
                .map(entry -> entry.comment(TomlComment.Placement.AFTER))
                .ifPresent(comment -> root.setComment(List.of(copy), comment));
    }

    /** Removes a top-level key with its line. The comment above it stays, because it may be a heading for further keys. */
    public void remove(String key) {
        remove(List.of(key));
    }

    /** Removes a key or a table like {@link #remove(String)}. */
    public void remove(List<String> path) {
        TomlKeyValue entry = root.entry(path);
        TomlComment above = entry == null ? null : entry.comment(TomlComment.Placement.ABOVE);
        if (above != null) {
            root.insertCommentBefore(path, above.lines());
        }
        root.remove(path);
        List<String> table = path.subList(0, path.size() - 1);
        if (!table.isEmpty() && root.getTableOrEmpty(table).toToml().isBlank()) {
            remove(table);
        }
    }

    /** Replaces the file atomically. */
    public void write(StagedFile.Access access) {
        write(file, root.toToml(), access);
    }

    static void write(Path file, String text, StagedFile.Access access) {
        try {
            StagedFile.replaceTarget(file, text.getBytes(StandardCharsets.UTF_8), access);
        } catch (IOException e) {
            throw writeProblem(file, e);
        }
    }

    /** Stores a change that may withdraw access. On a full disk it overwrites the file in place, unless the file needs stricter permissions. */
    public void writeEvenIfFull(StagedFile.Access access) {
        if (access == StagedFile.Access.DEFAULT) {
            writeEvenIfFull(file, root.toToml());
        } else {
            write(access);
        }
    }

    static void writeEvenIfFull(Path file, String text) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        try {
            try {
                StagedFile.replaceTarget(file, content, StagedFile.Access.DEFAULT);
            } catch (IOException e) {
                FullDisk.replaceLines(file, content, e);
            }
        } catch (IOException e) {
            throw writeProblem(file, e);
        }
    }

    private static PeerException writeProblem(Path file, IOException cause) {
        return problem("cannot write " + file + ": " + FileProblems.text(cause));
    }

    /** Saves the current content beside the file, under the first unused name {@code NAME.N.bak}, and returns that path. */
    public Path backUp() {
        for (int number = 1; ; number++) {
            Path copy = file.resolveSibling(file.getFileName() + "." + number + ".bak");
            try {
                StagedFile.create(copy, root.toToml().getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
                return copy;
            } catch (FileAlreadyExistsException taken) {
                // An earlier copy may have the only working settings.
            } catch (IOException e) {
                throw problem("cannot write " + copy + ": " + FileProblems.text(e));
            }
        }
    }

    private static PeerException problem(String message) {
        return new PeerException(PeerException.Code.STORAGE, message);
    }
}
