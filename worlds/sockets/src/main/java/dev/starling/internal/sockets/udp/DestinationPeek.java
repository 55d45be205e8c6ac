package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Reads the IPv4 destination of a socket's next datagram without consuming it, through {@code IP_RECVORIGDSTADDR} (ip(7)). It works on
 * 64-bit Linux with native access. This class is thread-safe.
 */
final class DestinationPeek {
    private static final int SOL_IP = 0;
    private static final int IP_RECVORIGDSTADDR = 20;
    private static final int MSG_PEEK = 0x02;
    private static final int MSG_DONTWAIT = 0x40;

    // The buffer holds a struct msghdr, followed by a struct cmsghdr with a struct sockaddr_in.
    private static final int MSG_CONTROL_AT = 32;
    private static final int MSG_CONTROLLEN_AT = 40;
    private static final int CMSG_AT = 56;
    private static final int CMSG_TYPE_AT = CMSG_AT + 12;
    private static final int SIN_ADDR_AT = CMSG_AT + 20;
    private static final int CMSG_BYTES = 32;

    private final Endpoint local;
    private final ByteBuffer message =
            ByteBuffer.allocateDirect(CMSG_AT + CMSG_BYTES).order(ByteOrder.nativeOrder());
    private long calls;
    private boolean closed;
    private @Nullable MethodHandle recvmsg;

    DestinationPeek(Endpoint local) {
        this.local = local;
    }

    /** Returns empty if no IPv4 datagram is next, or on other systems. The first call links the C functions. */
    synchronized Optional<IpAddress> next() {
        try {
            // Finding the descriptor needs a free one, so a failure is retried at growing intervals.
            if (recvmsg == null && !closed && Long.bitCount(++calls) == 1) {
                recvmsg = link();
            }
            message.putLong(MSG_CONTROLLEN_AT, CMSG_BYTES).putInt(CMSG_TYPE_AT, 0);
            if (recvmsg == null
                    || (long) recvmsg.invokeExact() < 0
                    || message.getInt(CMSG_TYPE_AT) != IP_RECVORIGDSTADDR) {
                return Optional.empty();
            }
        } catch (UnsupportedOperationException notThisSystem) {
            return Optional.empty();
        } catch (Throwable broken) {
            throw new IllegalStateException("recvmsg cannot be called", broken);
        }
        byte[] address = new byte[Integer.BYTES];
        message.get(SIN_ADDR_AT, address);
        return Optional.of(IpAddress.of(address));
    }

    /** Call this before the socket is closed, because the system reuses its descriptor. */
    synchronized void close() {
        closed = true;
        recvmsg = null;
    }

    private @Nullable MethodHandle link() throws Throwable {
        OptionalInt descriptor =
                System.getProperty("os.arch", "").contains("64") ? SocketDescriptors.find(local) : OptionalInt.empty();
        if (descriptor.isEmpty()) {
            return null;
        }
        ByteBuffer enabled = ByteBuffer.allocateDirect(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(0, 1);
        if ((int) ForeignFunctions.setsockopt(enabled).invokeExact(descriptor.getAsInt(), SOL_IP, IP_RECVORIGDSTADDR)
                != 0) {
            return null;
        }
        message.putLong(MSG_CONTROL_AT, ForeignFunctions.addressOf(message) + CMSG_AT);
        return MethodHandles.insertArguments(
                ForeignFunctions.recvmsg(message), 0, descriptor.getAsInt(), MSG_PEEK | MSG_DONTWAIT);
    }
}
