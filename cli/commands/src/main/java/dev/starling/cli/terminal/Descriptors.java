package dev.starling.cli.terminal;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/** The POSIX calls on standard descriptors that the JDK lacks. The constants are the same on Linux, macOS and the BSDs. */
@SuppressWarnings("restricted") // The launcher enables native access.
final class Descriptors {
    static final int STDOUT = 1;
    static final int STDERR = 2;

    private static final int STDIN = 0;
    private static final short POLLIN = 1;
    private static final short POLLOUT = 4;
    private static final short POLLNVAL = 0x20;
    private static final int SHUT_WR = 1;
    /** The size of {@code struct pollfd}, and the offsets of its members. */
    private static final int POLLFD_BYTES = 8;

    private static final int EVENTS = 4;
    private static final int REVENTS = 6;
    private static final long RETRY_NS = 2_000_000;

    /** Linking is slow, and few processes need it. */
    private static final class Libc {
        static final MethodHandle POLL =
                function("poll", ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT);
        static final MethodHandle SHUTDOWN = function("shutdown", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);

        private static MethodHandle function(String name, MemoryLayout... parameters) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(ValueLayout.JAVA_INT, parameters));
        }
    }

    private Descriptors() {}

    /** Waits until stdin may be readable. */
    static void awaitInput() {
        await(STDIN, POLLIN);
    }

    /** Waits until a descriptor may be writable. */
    static void awaitOutput(int descriptor) {
        await(descriptor, POLLOUT);
    }

    private static void await(int descriptor, short events) {
        // A virtual thread would block its carrier in the call.
        if (Thread.currentThread().isVirtual()
                || !Descriptors.class.getModule().isNativeAccessEnabled()
                || !poll(descriptor, events)) {
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    /** Returns false if the call was interrupted, or does not support the descriptor, like a terminal on macOS. */
    private static boolean poll(int descriptor, short events) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(POLLFD_BYTES, Integer.BYTES);
            entry.set(ValueLayout.JAVA_INT, 0, descriptor);
            entry.set(ValueLayout.JAVA_SHORT, EVENTS, events);
            return (int) Libc.POLL.invokeExact(entry, 1L, -1) > 0
                    && (entry.get(ValueLayout.JAVA_SHORT, REVENTS) & POLLNVAL) == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("cannot call poll()", unexpected);
        }
    }

    /** Half-closes an output that is the same socket as stdin, as under inetd or socat, where closing one descriptor signals nothing. */
    static void shutDownIfSharedWithStdin(int descriptor) throws IOException {
        if (isSharedWithStdin(descriptor)) {
            try {
                // The call fails only if this is not a socket, or if its reader has gone.
                int _ = (int) Libc.SHUTDOWN.invokeExact(descriptor, SHUT_WR);
            } catch (Throwable unexpected) {
                throw new IOException("cannot call shutdown()", unexpected);
            }
        }
    }

    private static boolean isSharedWithStdin(int descriptor) {
        try {
            return Files.isSameFile(Path.of("/dev/fd/" + STDIN), Path.of("/dev/fd/" + descriptor));
        } catch (IOException notMounted) {
            return false;
        }
    }
}
