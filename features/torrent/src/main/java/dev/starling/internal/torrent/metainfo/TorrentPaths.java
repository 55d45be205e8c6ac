package dev.starling.internal.torrent.metainfo;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the names, paths and attributes (BEP 47) of a torrent's files. */
final class TorrentPaths {
    private static final int PATH_CHARS_MAX = 4_096;

    private TorrentPaths() {}

    /** Returns the charset that a torrent file declares for names that are not UTF-8. */
    static Charset encoding(Bencoded torrent) {
        return Charset.forName(torrent.text("encoding", "").strip(), StandardCharsets.ISO_8859_1);
    }

    /** Returns the torrent's name as it was written. */
    static String name(Bencoded info, Charset encoding) {
        return info.get("name.utf-8")
                .flatMap(Bencoded::text)
                .filter(name -> !name.isEmpty())
                .or(() -> info.get("name").flatMap(name -> name.text(encoding)))
                .orElse("");
    }

    /** Returns the path of a file in a version 1 torrent as it was written. */
    static String path(Bencoded file, Charset encoding) {
        List<Bencoded> names = file.items("path.utf-8");
        return joined(names.isEmpty() ? file.items("path") : names, encoding);
    }

    private static String joined(List<Bencoded> names, Charset encoding) {
        if (names.size() > PATH_CHARS_MAX) {
            throw new IllegalArgumentException("the torrent has a path of " + names.size() + " names; at most "
                    + PATH_CHARS_MAX + " characters are allowed");
        }
        return joined(names.stream().map(name -> name.text(encoding).orElse("")).toList());
    }

    static String joined(List<String> names) {
        long letters = names.stream().mapToLong(name -> name.length() + 1L).sum() - 1;
        if (letters > PATH_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "the torrent has a path of " + letters + " characters; at most " + PATH_CHARS_MAX + " are allowed");
        }
        return String.join("/", names);
    }

    /** Returns a path that stays inside its folder: without empty elements, {@code .}, {@code ..} and NUL. */
    static String confined(String path) {
        String confined = Arrays.stream(path.replace('\0', '_').split("/", -1))
                .filter(name -> !name.isEmpty() && !name.equals(".") && !name.equals(".."))
                .collect(Collectors.joining("/"));
        return confined.isEmpty() ? "_" : confined;
    }

    /** Returns the original if {@link #confined} changes it. */
    static Optional<String> ifRepaired(String original) {
        return confined(original).equals(original) ? Optional.empty() : Optional.of(original);
    }

    static boolean has(Bencoded file, char attribute) {
        return file.text("attr", "").indexOf(attribute) >= 0;
    }

    /** Returns the length of a file, or -1 if it has none. A link needs none. */
    static long length(Bencoded file) {
        return file.number("length", has(file, 'l') ? 0 : -1);
    }

    static Metainfo.Attributes attributes(Bencoded file, String originalPath) {
        boolean empty = length(file) == 0;
        boolean link = empty && has(file, 'l');
        return new Metainfo.Attributes(
                ifRepaired(originalPath),
                empty && !link && originalPath.endsWith("/"),
                has(file, 'x'),
                link ? Optional.of(joined(file.items("symlink path"), StandardCharsets.ISO_8859_1)) : Optional.empty());
    }
}
