package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Sets Linux's {@code UDP_SEGMENT} option (udp(7), since 4.18) on one socket, which makes the kernel split each write
 * into datagrams of a given length. The JDK exposes neither the option nor a socket's descriptor. Not thread-safe. It
 * must not be used after the socket is closed, because the descriptor is reused.
 */
final class SegmentOption {
    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;

    private final MethodHandle setsockopt;
    private final ByteBuffer value = ByteBuffer.allocateDirect(Integer.BYTES).order(ByteOrder.nativeOrder());
    private int bytes;

    private SegmentOption(int descriptor) throws ReflectiveOperationException {
        setsockopt =
                MethodHandles.insertArguments(ForeignFunctions.setsockopt(value), 0, descriptor, SOL_UDP, UDP_SEGMENT);
    }

    /** Returns the option of the socket that is bound to an endpoint, if {@link SocketDescriptors#find} finds it. */
    static Optional<SegmentOption> of(Endpoint local) {
        OptionalInt descriptor = SocketDescriptors.find(local);
        try {
            return descriptor.isEmpty() ? Optional.empty() : Optional.of(new SegmentOption(descriptor.getAsInt()));
        } catch (UnsupportedOperationException notThisSystem) {
            return Optional.empty();
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("the foreign function API of this JDK is not that of JDK 22", changed);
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
