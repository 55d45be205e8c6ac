package dev.starling.net.udp;

import dev.starling.core.Endpoint;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Sets Linux's {@code UDP_SEGMENT} option (udp(7), since 4.18) on one socket, which makes the kernel split each write
 * into datagrams of a given length. The JDK exposes neither the option nor a socket's descriptor. Not thread-safe. It
 * must not be used after the socket is closed, because the descriptor is reused.
 */
final class SegmentOption {
    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int INODE_COLUMN = 9;

    private final MethodHandle setsockopt;
    private final ByteBuffer value = ByteBuffer.allocateDirect(Integer.BYTES).order(ByteOrder.nativeOrder());
    private int bytes;

    private SegmentOption(int descriptor) throws ReflectiveOperationException {
        setsockopt =
                MethodHandles.insertArguments(ForeignFunctions.setsockopt(value), 0, descriptor, SOL_UDP, UDP_SEGMENT);
    }

    /**
     * Finds the socket that is bound to an endpoint, which takes up to 100 ms. Returns empty on other systems, on JDK
     * 21, and without {@code --enable-native-access}.
     */
    static Optional<SegmentOption> of(Endpoint local) {
        if (!ForeignFunctions.isAvailable()) {
            return Optional.empty();
        }
        String address = KernelDrops.hex(local);
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            List<String> bound =
                    Files.readAllLines(Path.of("/proc/self/net", local.ip().v4() ? "udp" : "udp6")).stream()
                            .map(line -> line.trim().split(" +"))
                            .filter(columns -> columns.length > INODE_COLUMN && columns[1].equals(address))
                            .map(columns -> "socket:[" + columns[INODE_COLUMN] + "]")
                            .toList();
            for (Path descriptor : descriptors) {
                if (bound.equals(List.of(target(descriptor)))) {
                    return Optional.of(new SegmentOption(
                            Integer.parseInt(descriptor.getFileName().toString())));
                }
            }
        } catch (IOException | UnsupportedOperationException notThisSystem) {
            // Datagrams are then sent singly.
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("the foreign function API of this JDK is not that of JDK 22", changed);
        }
        return Optional.empty();
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }

    /** Sets the segment size, or 0 for none, and returns whether the kernel accepted it. */
    boolean set(int wanted) {
        if (wanted != bytes) {
            value.putInt(0, wanted);
            try {
                if ((int) setsockopt.invokeExact() == 0) {
                    bytes = wanted;
                }
            } catch (Throwable broken) {
                throw new IllegalStateException("setsockopt cannot be called", broken);
            }
        }
        return wanted == bytes;
    }
}
