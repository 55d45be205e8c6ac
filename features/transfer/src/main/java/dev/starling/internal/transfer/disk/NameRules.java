package dev.starling.internal.transfer.disk;

import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.internal.store.disk.TemporaryPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The restrictions that a file system puts on names. They depend on the volume, not on the operating system: Linux mounts exFAT too.
 *
 * @param folds whether names that differ only in case or in Unicode normalization are the same name
 * @param windows whether the characters and device names that Windows reserves are refused
 * @param countsBytes whether the length limit counts UTF-8 bytes rather than UTF-16 units
 * @param keepsBidi whether bidirectional controls stay, which is only for finding files that exist
 */
public record NameRules(boolean folds, boolean windows, boolean countsBytes, boolean keepsBidi) {
    /** A name that these rules leave unchanged is valid on every file system. */
    public static final NameRules STRICTEST = new NameRules(true, true, true);

    public NameRules(boolean folds, boolean windows, boolean countsBytes) {
        this(folds, windows, countsBytes, /* keepsBidi= */ false);
    }

    /** Returns the combinations that can occur on this operating system, the strictest first. */
    public static List<NameRules> all() {
        List<NameRules> all = new ArrayList<>();
        for (int relaxed = 0; relaxed < 16; relaxed++) {
            all.add(new NameRules(
                    (relaxed & 1) == 0,
                    (relaxed & 2) == 0 || Platform.current().reservesNames(),
                    (relaxed & 4) == 0,
                    relaxed >= 8));
        }
        return all.stream().distinct().toList();
    }

    /** Finds the rules of a folder by creating files in a temporary subfolder. Returns the platform's usual rules if that fails. */
    public static NameRules probe(Path folder) {
        boolean reserves = Platform.of(folder).reservesNames();
        try (TemporaryPath temporary = TemporaryPath.in(folder)) {
            Path probe = Files.createDirectory(temporary.path(), OwnerOnly.folder(folder));
            Files.createFile(probe.resolve("case"));
            boolean folds = Files.exists(probe.resolve("CASE"))
                    || (accepts(probe, "\u00e9") && Files.exists(probe.resolve("e\u0301")));
            return new NameRules(folds, reserves || !accepts(probe, "a:?\"b"), !accepts(probe, "\u8a9e".repeat(100)));

        } catch (IOException notWritable) {
            return new NameRules(reserves, reserves, true);
        }
    }

    private static boolean accepts(Path folder, String name) {
        try {
            Files.createFile(folder.resolve(name));
            return true;
        } catch (IOException | InvalidPathException refused) {
            return false;
        }
    }

    /** Returns a key that is equal for names which the file system may treat as the same name. */
    String key(String name) {
        return folds
                ? Normalizer.normalize(name, Normalizer.Form.NFD)
                        .toLowerCase(Locale.ROOT)
                        .toUpperCase(Locale.ROOT)
                : name;
    }
}
