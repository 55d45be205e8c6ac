package dev.starling.internal.torrent.metainfo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.testing.Allocated;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Small torrent files that would take much memory, or many connections. */
class MetainfoLimitsTest {
    private static byte[] info(Map<String, byte[]> more) {
        Map<String, byte[]> info = new TreeMap<>(more);
        info.put("name", Bencode.text("notes"));
        info.put("piece length", Bencode.number(16 << 10));
        return Bencode.table(info);
    }

    private static byte[] first(int depth) {
        byte[] path = Bencode.list(Collections.nCopies(depth, Bencode.text("a")));
        byte[] file = Bencode.table(Map.of("length", Bencode.number(1), "path", path));
        return info(Map.of("files", Bencode.list(List.of(file)), "pieces", Bencode.bytes(new byte[20])));
    }

    private static byte[] second(String folder, int count, long bytes) {
        byte[] file =
                Bencode.table(Map.of("length", Bencode.number(bytes), "pieces root", Bencode.bytes(new byte[32])));
        Map<String, byte[]> files = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            files.put("f" + i, Bencode.table(Map.of("", file)));
        }
        byte[] tree = Bencode.table(Map.of(folder, Bencode.table(files)));
        return info(Map.of("meta version", Bencode.number(2), "file tree", tree));
    }

    private static void refused(Map<String, byte[]> torrent, String reason) {
        byte[] file = Bencode.table(torrent);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Metainfo.read(file))
                .withMessageContaining(reason);
    }

    @Test
    void a_path_of_thousands_of_folders_is_refused() {
        refused(Map.of("info", first(3_000)), "a path of 5999 characters");
        refused(Map.of("info", first(5_000)), "a path of 5000 names");
    }

    @ParameterizedTest
    @ValueSource(strings = {"le", "de", "0:", "i7e"})
    @Tag("large")
    void millions_of_empty_values_are_refused_for_a_few_bytes_each(String value) {
        int count = 2_900_000;
        byte[] files = ("l" + value.repeat(count) + "e").getBytes(StandardCharsets.US_ASCII);
        byte[] file = Bencode.table(Map.of("info", info(Map.of("files", files))));

        long before = Allocated.bytes();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Metainfo.read(file))
                .withMessageContaining("files, not " + count);
        assertThat(Allocated.bytes() - before).isLessThan(16L * count);
    }

    @Test
    void a_long_folder_name_counts_for_each_file_in_it() {
        refused(Map.of("info", second("a".repeat(4_000), 9_000, 1)), "characters in total");
    }

    @Test
    void the_pieces_of_equal_files_count_for_each() {
        refused(Map.of("info", second("a", 100, 1L << 30)), "more than 2097152 pieces");
    }

    @Test
    void thousands_of_trackers_are_not_asked_at_once() {
        byte[] tier = Bencode.list(List.of(Bencode.text("http://tracker.example/announce")));
        refused(
                Map.of("info", first(1), "announce-list", Bencode.list(Collections.nCopies(3_000, tier))),
                "3000 trackers");
    }
}
