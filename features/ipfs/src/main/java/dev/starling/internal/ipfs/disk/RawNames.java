package dev.starling.internal.ipfs.disk;

import dev.starling.core.Bytes;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.internal.store.disk.TemporaryPath;
import dev.starling.internal.transfer.disk.NameRules;
import dev.starling.internal.transfer.disk.SafeNames;
import dev.starling.ipfs.IpfsPath;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Converts between paths and the bytes of Unix names that are not valid text. Java preserves such bytes only in a path and in its URI. */
final class RawNames {
    private static final char REPLACEMENT = '\uFFFD';

    private RawNames() {}

    /** Returns the bytes of a name or of a link's target, with slashes as separators. */
    static Bytes bytesOf(Path path) {
        String text = path.toString();
        String separator = path.getFileSystem().getSeparator();
        if (text.indexOf(REPLACEMENT) < 0 || !separator.equals("/")) {
            return Bytes.utf8(text.replace(separator, "/"));
        }
        String escaped = path.getFileSystem().getPath("/").resolve(path).toUri().getRawPath();
        // The URI of a folder has an additional slash.
        int end = escaped.length() - (escaped.endsWith("/") && !text.endsWith("/") ? 1 : 0);
        String own = escaped.substring(path.isAbsolute() ? 0 : 1, end).replace("+", "%2B");
        return Bytes.wrap(URLDecoder.decode(own, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns whether the bytes are valid UTF-8. */
    static boolean isText(Bytes name) {
        String text = name.text();
        return text.indexOf(REPLACEMENT) < 0 || Bytes.utf8(text).equals(name);
    }

    /** Returns the path of one name that no string can express, so that it differs from all other names. Returns empty for any other name. */
    static Optional<Path> element(Bytes name) {
        if (isText(name)
                || name.length() > SafeNames.LENGTH_MAX
                || name.text().indexOf(0) >= 0
                || SafeNames.hasBidiControl(name.text())) {
            return Optional.empty();
        }
        return Optional.ofNullable(Path.of(URI.create("file:///" + IpfsPath.percentEncode(name)))
                        .getFileName())
                .filter(path -> path.toString().indexOf(REPLACEMENT) >= 0);
    }

    /** Returns whether a folder's file system keeps such names as they are. Those of macOS and Windows do not. */
    static boolean areKeptIn(Path folder, NameRules rules) {
        if (rules.folds() || rules.windows() || !folder.getFileSystem().equals(FileSystems.getDefault())) {
            return false;
        }
        try (TemporaryPath temporary = TemporaryPath.in(folder)) {
            Path probe = Files.createDirectory(temporary.path(), OwnerOnly.folder(folder));
            Optional<Path> name = element(Bytes.of((byte) 0xff));
            return name.isPresent() && Files.exists(Files.createFile(probe.resolve(name.get())));
        } catch (IOException refused) {
            return false;
        }
    }
}
