package dev.starling.internal.sockets.udp;

import dev.starling.core.IpAddress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Finds the default gateway. Java has no API for it, so this reads /proc on Linux and runs netstat elsewhere. */
final class DefaultRoute {
    private static final Path LINUX = Path.of("/proc/net/route");
    private static final int TABLE_BYTES_MAX = 1 << 20;
    private static final int TIMEOUT_SECONDS = 3;
    /** The flag of a route through a gateway (RTF_GATEWAY). */
    private static final int RTF_GATEWAY = 2;

    private DefaultRoute() {}

    /** Returns the gateway, or empty if there is none or it cannot be determined. */
    static Optional<IpAddress> now() {
        try {
            return Files.exists(LINUX) ? ofLinux(Files.readString(LINUX)) : ofNetstat(outputOf("netstat", "-rn"));
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }

    private static String outputOf(String... command) throws IOException {
        Process program = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        program.getOutputStream().close();
        try (InputStream out = program.getInputStream()) {
            String table = new String(out.readNBytes(TABLE_BYTES_MAX), StandardCharsets.US_ASCII);
            return program.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) ? table : "";
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return "";
        } finally {
            program.destroy();
        }
    }

    /**
     * Parses the columns {@code Iface Destination Gateway Flags RefCnt Use Metric Mask …}, whose addresses are
     * little-endian hex.
     */
    static Optional<IpAddress> ofLinux(String table) {
        return table.lines()
                .skip(1)
                .map(line -> line.strip().split("\\s+"))
                .filter(route -> route.length > 7
                        && route[1].equals("00000000")
                        && route[7].equals("00000000")
                        && (Integer.parseInt(route[3], 16) & RTF_GATEWAY) != 0)
                .min(Comparator.comparingLong(route -> Long.parseLong(route[6])))
                .map(route -> IpAddress.ofIpv4(Integer.reverseBytes(Integer.parseUnsignedInt(route[2], 16))));
    }

    /**
     * Parses {@code default 192.168.1.1 …} (macOS and BSD) or {@code 0.0.0.0 0.0.0.0 192.168.1.1 …} (Windows). The
     * preferred route comes first.
     */
    static Optional<IpAddress> ofNetstat(String table) {
        return table.lines()
                .map(line -> line.strip().replaceFirst("^0\\.0\\.0\\.0\\s+0\\.0\\.0\\.0\\s", "default "))
                .filter(line -> line.startsWith("default "))
                .flatMap(line -> Arrays.stream(line.split("\\s+")).skip(1).limit(1))
                .filter(router -> router.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}"))
                .findFirst()
                .map(IpAddress::parse);
    }
}
