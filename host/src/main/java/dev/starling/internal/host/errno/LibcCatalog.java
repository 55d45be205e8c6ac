package dev.starling.internal.host.errno;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads glibc's translations, which are MO files of GNU gettext. The C libraries of macOS and Alpine Linux have none. */
final class LibcCatalog {
    /** Ubuntu's language packs use the second folder. */
    private static final List<String> FOLDERS = List.of("/usr/share/locale", "/usr/share/locale-langpack");

    private static final int MAGIC = 0x950412de;
    private static final int COUNT_OFFSET = 8;
    private static final int ORIGINALS_OFFSET = 12;
    private static final int TRANSLATIONS_OFFSET = 16;
    private static final String CHARSET = "charset=";

    private LibcCatalog() {}

    /** Maps the translations of some texts, in all languages that the environment names, to those texts. */
    static Map<String, String> originals(Map<String, String> environment, Set<String> texts) {
        Map<String, String> originals = new HashMap<>();
        for (String language : languages(environment)) {
            for (String folder : FOLDERS) {
                try {
                    Path file = Path.of(folder, language, "LC_MESSAGES", "libc.mo");
                    if (Files.isRegularFile(file)) {
                        originals.putAll(parse(Files.readAllBytes(file), texts));
                    }
                } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException unusable) {
                    // glibc cannot use this catalog either.
                }
            }
        }
        return originals;
    }

    /** Returns the folder names for locales of the form {@code language[_territory][.codeset][@modifier]}. */
    static Set<String> languages(Map<String, String> environment) {
        Set<String> names = new LinkedHashSet<>();
        for (String variable : List.of("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")) {
            for (String locale : environment.getOrDefault(variable, "").split(":")) {
                String modifier = locale.substring(before(locale, '@').length());
                String regional = before(before(locale, '@'), '.');
                for (String name : List.of(regional, before(regional, '_'))) {
                    names.add(name.concat(modifier));
                    names.add(name);
                }
            }
        }
        names.removeAll(Set.of("", "C", "POSIX"));
        return names;
    }

    static Map<String, String> parse(byte[] content, Set<String> texts) {
        ByteBuffer file = ByteBuffer.wrap(content);
        if (file.getInt(0) != MAGIC && file.order(ByteOrder.LITTLE_ENDIAN).getInt(0) != MAGIC) {
            throw new IllegalArgumentException("the catalog is not an MO file");
        }
        // The entries are sorted, so the header, whose original is empty, comes first.
        String header = entry(file, TRANSLATIONS_OFFSET, 0, StandardCharsets.ISO_8859_1);
        int named = header.indexOf(CHARSET);
        Charset charset = named < 0
                ? StandardCharsets.UTF_8
                : Charset.forName(
                        before(header.substring(named + CHARSET.length()), '\n').strip());
        Map<String, String> originals = new HashMap<>();
        for (int index = 0; index < file.getInt(COUNT_OFFSET); index++) {
            String original = entry(file, ORIGINALS_OFFSET, index, StandardCharsets.ISO_8859_1);
            if (texts.contains(original)) {
                originals.put(entry(file, TRANSLATIONS_OFFSET, index, charset), original);
            }
        }
        return originals;
    }

    /** A table has a length and an offset for each entry. */
    private static String entry(ByteBuffer file, int table, int index, Charset charset) {
        int row = file.getInt(table) + 2 * Integer.BYTES * index;
        return new String(
                file.array(), file.arrayOffset() + file.getInt(row + Integer.BYTES), file.getInt(row), charset);
    }

    private static String before(String text, char separator) {
        int end = text.indexOf(separator);
        return end < 0 ? text : text.substring(0, end);
    }
}
