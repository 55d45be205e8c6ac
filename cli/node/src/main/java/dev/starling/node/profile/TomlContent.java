package dev.starling.node.profile;

import dev.starling.internal.core.text.Texts;
import dev.starling.peer.PeerException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The content of a TOML file that may have mistakes.
 *
 * @param settings all settings, including those that a mistake invalidates; the values of a malformed one are the words in it
 * @param blank whether the file has nothing but white space, not even a comment
 */
public record TomlContent(List<Setting> settings, List<Mistake> mistakes, boolean blank) {
    public static final TomlContent NONE = new TomlContent(List.of(), List.of(), /* blank= */ false);

    /** What a file normally contains, which decides how a malformed line is understood. */
    enum Layout {
        /** A line that resembles a header ends the table above it. */
        TABLES,
        /** Only a name with a bracket begins a table, so any other malformed line does not affect the keys below it. */
        FLAT
    }

    /** Reads as much of a file as possible, or throws with {@code STORAGE} if that is nothing. */
    public static TomlContent read(Path file) {
        byte[] bytes = TomlFile.bytesOf(file);
        return Texts.isUtf16(bytes, bytes.length) ? readUtf16(file, bytes) : parse(file, bytes, Layout.TABLES);
    }

    /** Reads the contacts, which admit no peer while they are unreadable, so UTF-16 needs no special treatment. */
    static TomlContent readFlat(Path file) {
        return parse(file, TomlFile.bytesOf(file), Layout.FLAT);
    }

    /**
     * Makes every setting a mistake, so that the file applies nothing, but withdraws the access that it no longer grants. An unreadable
     * file would leave all earlier grants in place.
     */
    private static TomlContent readUtf16(Path file, byte[] bytes) {
        boolean littleEndianWithoutMark = bytes[1] == 0;
        String text = new String(bytes, littleEndianWithoutMark ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16);
        List<Setting> settings = parse(file, text.getBytes(StandardCharsets.UTF_8), Layout.TABLES)
                .settings();
        String message = "cannot use " + file + ": it is UTF-16 text; save it as UTF-8";
        return new TomlContent(
                        settings,
                        List.of(new Mistake(Mistake.Kind.INVALID, List.of(), "", message)),
                        /* blank= */ false)
                .with(settings.stream()
                        .map(setting -> Mistake.of(setting, message))
                        .toList());
    }

    private static TomlContent parse(Path file, byte[] bytes, Layout layout) {
        try {
            String text = TomlFile.decode(file, bytes);
            return new TomlContent(new TomlFile(file, text, 0).settings(), List.of(), text.isBlank());
        } catch (PeerException invalid) {
            return new TomlRecovery(file, bytes, layout).read(invalid);
        }
    }

    /** Returns the settings that no mistake invalidates. */
    public List<Setting> valid() {
        return settings.stream()
                .filter(setting -> mistakes.stream().noneMatch(mistake -> mistake.invalidates(setting)))
                .toList();
    }

    /** Returns this content with further mistakes. */
    public TomlContent with(List<Mistake> more) {
        return new TomlContent(
                settings, Stream.concat(mistakes.stream(), more.stream()).toList(), blank);
    }

    /** Returns why the file could not be read at all. */
    public Optional<Mistake> unreadable() {
        return mistakes.stream()
                .filter(mistake -> mistake.kind() == Mistake.Kind.UNREADABLE)
                .findFirst();
    }
}
