package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Reads the number of datagrams that the kernel dropped because a receive buffer was full. Linux reports it per socket
 * in the last column of {@code /proc/net/udp}; other systems do not.
 */
final class KernelDrops {
    private static final Table V4 = new Table(Path.of("/proc/self/net/udp"), System::nanoTime);
    private static final Table V6 = new Table(Path.of("/proc/self/net/udp6"), System::nanoTime);

    private KernelDrops() {}

    /** Returns the total drops of these sockets since they were opened, or empty if the system does not report them. */
    static OptionalLong of(Collection<Endpoint> sockets) {
        if (sockets.isEmpty()) {
            // Each read makes the kernel walk the sockets of all processes, so it is skipped.
            return Files.exists(V4.file) ? OptionalLong.of(0) : OptionalLong.empty();
        }
        Set<String> wanted = new HashSet<>();
        boolean v6 = false;
        for (Endpoint socket : sockets) {
            wanted.add(hex(socket));
            v6 |= !socket.ip().v4();
        }
        try {
            long sum = V4.sum(wanted);
            return OptionalLong.of(v6 ? sum + V6.sum(wanted) : sum);
        } catch (IOException | NumberFormatException notThisSystem) {
            return OptionalLong.empty();
        }
    }

    /**
     * One of the kernel's socket tables. A long table is cached for fifty times as long as it took to read, because
     * otherwise a thousand peers in one process would each read all the others' lines.
     */
    static final class Table {
        private static final int SHORT_LINES = 256;
        private static final int CACHE_FACTOR = 50;
        private static final Pattern SPACES = Pattern.compile(" +");

        private final Path file;
        private final LongSupplier clockNs;
        private final Map<String, Long> drops = new HashMap<>();
        private long readAtNs;
        private long cacheNs;

        Table(Path file, LongSupplier clockNs) {
            this.file = file;
            this.clockNs = clockNs;
        }

        synchronized long sum(Set<String> sockets) throws IOException {
            if (cacheNs == 0 || clockNs.getAsLong() - readAtNs >= cacheNs) {
                read();
            }
            return sockets.stream()
                    .mapToLong(one -> drops.getOrDefault(one, 0L))
                    .sum();
        }

        private void read() throws IOException {
            long beganNs = clockNs.getAsLong();
            List<String> lines = Files.readAllLines(file, StandardCharsets.US_ASCII);
            drops.clear();
            // The first line names the columns.
            for (String line : lines.subList(Math.min(1, lines.size()), lines.size())) {
                String[] columns = SPACES.split(line.trim());
                if (columns.length > 12) {
                    drops.merge(columns[1], Long.parseLong(columns[columns.length - 1]), Long::sum);
                }
            }
            readAtNs = clockNs.getAsLong();
            cacheNs = lines.size() <= SHORT_LINES ? 0 : CACHE_FACTOR * (readAtNs - beganNs);
        }
    }

    /**
     * Formats an endpoint as the table does: as 32-bit words in the machine's byte order, which is assumed to be
     * little-endian.
     */
    static String hex(Endpoint endpoint) {
        byte[] ip = endpoint.ip().toArray();
        StringBuilder text = new StringBuilder();
        for (int word = 0; word < ip.length; word += 4) {
            for (int i = 3; i >= 0; i--) {
                text.append(String.format(Locale.ROOT, "%02X", ip[word + i]));
            }
        }
        return text.append(String.format(Locale.ROOT, ":%04X", endpoint.port())).toString();
    }
}
