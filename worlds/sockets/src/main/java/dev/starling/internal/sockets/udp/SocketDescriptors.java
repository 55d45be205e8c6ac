package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/** Finds the file descriptor of a UDP socket on Linux, for the calls that the JDK does not offer. */
final class SocketDescriptors {
    private static final String DESCRIPTORS = "/proc/self/fd";
    private static final int INODE_COLUMN = 9;

    private SocketDescriptors() {}

    static boolean areAccessible() {
        return ForeignFunctions.isAvailable() && Files.isDirectory(Path.of(DESCRIPTORS));
    }

    /**
     * Finds the socket that is bound to an endpoint, which takes up to 100 ms. Returns empty on other systems, on JDK
     * 21, and without {@code --enable-native-access}.
     */
    static OptionalInt find(Endpoint local) {
        if (!areAccessible()) {
            return OptionalInt.empty();
        }
        String address = KernelDrops.hex(local);
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of(DESCRIPTORS))) {
            List<String> bound =
                    Files.readAllLines(Path.of("/proc/self/net", local.ip().v4() ? "udp" : "udp6")).stream()
                            .map(line -> line.trim().split(" +"))
                            .filter(columns -> columns.length > INODE_COLUMN && columns[1].equals(address))
                            .map(columns -> "socket:[" + columns[INODE_COLUMN] + "]")
                            .toList();
            for (Path descriptor : descriptors) {
                if (bound.equals(List.of(target(descriptor)))) {
                    return OptionalInt.of(
                            Integer.parseInt(descriptor.getFileName().toString()));
                }
            }
        } catch (IOException notThisSystem) {
            // The caller does without the descriptor.
        }
        return OptionalInt.empty();
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }
}
