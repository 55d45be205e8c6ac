package dev.starling.internal.sockets.udp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KernelDropsTest {
    private static final Set<String> TWO = Set.of("0100007F:0001", "0100007F:0002");

    private final Path file;
    private final KernelDrops.Table table;
    /** Each look at the clock takes one nanosecond. */
    private long nowNs;

    KernelDropsTest(@TempDir Path folder) {
        file = folder.resolve("udp");
        table = new KernelDrops.Table(file, () -> nowNs++);
    }

    private void kernelHas(int sockets, int dropsOfEach) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(
                "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops");
        for (int port = 1; port <= sockets; port++) {
            lines.add(String.format(
                    Locale.ROOT,
                    "%5d: 0100007F:%04X 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 1 2 0000000000000000 %d   ",
                    port,
                    port,
                    dropsOfEach));
        }
        Files.write(file, lines);
    }

    @Test
    void a_short_table_is_read_for_every_question() throws IOException {
        kernelHas(10, 3);
        assertThat(table.sum(TWO)).isEqualTo(6);
        kernelHas(10, 4);
        assertThat(table.sum(TWO)).isEqualTo(8);
    }

    @Test
    void a_long_one_serves_fifty_times_as_long_as_it_took_to_read() throws IOException {
        kernelHas(2000, 3);
        assertThat(table.sum(TWO)).isEqualTo(6);
        kernelHas(2000, 4);
        nowNs += 40;
        assertThat(table.sum(TWO)).isEqualTo(6);
        nowNs += 10;
        assertThat(table.sum(TWO)).isEqualTo(8);
    }
}
