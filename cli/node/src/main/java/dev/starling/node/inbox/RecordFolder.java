package dev.starling.node.inbox;

import dev.starling.internal.store.disk.FileSync;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A private folder with one small file for each transfer, of which only the newest are kept. */
final class RecordFolder {
    static final int RECORDS_MAX = 1_000;

    private RecordFolder() {}

    /** Creates the folder if necessary, and makes room for one more record. */
    static void prepare(Path folder) throws IOException {
        FileSync.createPrivateFolders(folder);
        List<Path> records = list(folder);
        if (records.size() < RECORDS_MAX) {
            return;
        }
        Map<Path, FileTime> times = new HashMap<>();
        for (Path record : records) {
            try {
                times.put(record, Files.getLastModifiedTime(record));
            } catch (NoSuchFileException removed) {
                // Another process has just removed it.
            }
        }
        List<Path> oldest = times.entrySet().stream()
                .sorted(Map.Entry.<Path, FileTime>comparingByValue().thenComparing(Map.Entry::getKey))
                .limit(records.size() - RECORDS_MAX + 1L)
                .map(Map.Entry::getKey)
                .toList();
        for (Path record : oldest) {
            Files.deleteIfExists(record);
        }
    }

    /** Returns the entries of a folder in a fixed order, or none if it does not exist. */
    static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.sorted().toList();
        } catch (NoSuchFileException missing) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
