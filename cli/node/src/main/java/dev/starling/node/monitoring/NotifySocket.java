package dev.starling.node.monitoring;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/**
 * Sends datagrams to a Unix socket on 64-bit Linux. The JDK has no Unix datagram sockets, so this class calls the C
 * library.
 */
@SuppressWarnings("restricted") // The launcher enables native access.
final class NotifySocket {
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int EINTR = 4;
    /** The offset and the size of {@code sun_path} in {@code struct sockaddr_un}. */
    private static final int PATH_OFFSET = 2;

    private static final int PATH_BYTES = 108;

    private static final MethodHandle SOCKET =
            function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle SENDTO = function(
            "sendto", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle CLOSE = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private NotifySocket() {}

    private static MethodHandle function(String name, FunctionDescriptor signature) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), signature, Linker.Option.captureCallState("errno"));
    }

    /**
     * Sends one datagram.
     *
     * @param name an absolute path, or {@code @} and a name in the abstract namespace
     */
    static void send(String name, String message) throws IOException {
        byte[] path = name.getBytes(StandardCharsets.UTF_8);
        boolean isAbstract = name.startsWith("@");
        // A path ends with a zero byte. An abstract name begins with one, and the address length marks its end.
        int pathBytes = isAbstract ? path.length : path.length + 1;
        if ((!isAbstract && !name.startsWith("/")) || pathBytes > PATH_BYTES) {
            throw new IOException("it must be an absolute path or @NAME, of less than " + PATH_BYTES + " bytes");
        }
        if (isAbstract) {
            path[0] = 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(PATH_OFFSET + pathBytes, Short.BYTES);
            address.set(JAVA_SHORT, 0, AF_UNIX);
            MemorySegment.copy(path, 0, address, JAVA_BYTE, PATH_OFFSET, path.length);
            MemorySegment data = arena.allocateFrom(JAVA_BYTE, message.getBytes(StandardCharsets.UTF_8));
            send(address, data, arena.allocate(Linker.Option.captureStateLayout()));
        } catch (IOException | Error e) {
            throw e;
        } catch (Throwable unexpected) {
            throw new IOException(unexpected);
        }
    }

    private static void send(MemorySegment address, MemorySegment data, MemorySegment state) throws Throwable {
        int socket = (int) SOCKET.invokeExact(state, (int) AF_UNIX, SOCK_DGRAM_CLOEXEC, 0);
        if (socket < 0) {
            throw new IOException("socket() failed with errno " + errno(state));
        }
        try {
            int length = (int) address.byteSize();
            while ((long) SENDTO.invokeExact(state, socket, data, data.byteSize(), MSG_NOSIGNAL, address, length) < 0) {
                if (errno(state) != EINTR) {
                    throw new IOException("sendto() failed with errno " + errno(state));
                }
            }
        } finally {
            int _ = (int) CLOSE.invokeExact(state, socket);
        }
    }

    /** On Linux, errno is the only member of the captured state. */
    private static int errno(MemorySegment state) {
        return state.get(JAVA_INT, 0);
    }
}
