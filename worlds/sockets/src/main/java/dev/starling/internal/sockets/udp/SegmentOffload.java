package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Sends consecutive datagrams with one system call, through Linux's {@code UDP_SEGMENT} option (udp(7), since 4.18). On the wire they are
 * ordinary datagrams, but may lack IPv4's Don't Fragment bit. The JDK exposes neither the option nor a socket's descriptor. The socket
 * must not be closed by another thread than the one that sends.
 */
final class SegmentOffload {
    /** The number of segments that every kernel with this option accepts. Older kernels count the header towards their limit of 64. */
    static final int SEGMENTS_MAX = 63;

    static final int BYTES_MAX = 65_000;

    /** After this many datagrams were sent singly because of a refusal, all addresses get batches again, since paths change. */
    static final int REFUSED_FOR = 4096;

    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;

    private final DatagramChannel channel;
    private final UdpCounters counts;
    private final MethodHandle setsockopt;
    private final ByteBuffer optionValue =
            ByteBuffer.allocateDirect(Integer.BYTES).order(ByteOrder.nativeOrder());
    private final ByteBuffer content = ByteBuffer.allocateDirect(BYTES_MAX);
    private final Set<InetSocketAddress> refusing = new HashSet<>();
    private int sinceRefusal;
    private int currentSegmentBytes;

    private SegmentOffload(DatagramChannel channel, int descriptor, UdpCounters counts)
            throws ReflectiveOperationException {
        this.channel = channel;
        this.counts = counts;
        setsockopt = MethodHandles.insertArguments(
                ForeignFunctions.setsockopt(optionValue), 0, descriptor, SOL_UDP, UDP_SEGMENT);
    }

    /** Returns false if {@link #of} is certain to find nothing. */
    static boolean isPossible() {
        return SocketDescriptors.areAccessible();
    }

    /** Returns the offload of a socket, if {@link SocketDescriptors#find} finds it. */
    static Optional<SegmentOffload> of(DatagramChannel channel, Endpoint local, UdpCounters counts) {
        OptionalInt descriptor = SocketDescriptors.find(local);
        try {
            return descriptor.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new SegmentOffload(channel, descriptor.getAsInt(), counts));
        } catch (UnsupportedOperationException notThisSystem) {
            return Optional.empty();
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("the foreign function API of this JDK is not that of JDK 22", changed);
        }
    }

    /** Sends a batch, or returns false if nothing was sent. A path with a smaller MTU refuses batches, and so do some devices. */
    boolean send(InetSocketAddress to, byte[] batch, int length, int segmentBytes) {
        int segments = Math.ceilDiv(length, segmentBytes);
        if (sinceRefusal >= REFUSED_FOR) {
            refusing.clear();
            sinceRefusal = 0;
        }
        if (refusing.contains(to)) {
            sinceRefusal += segments;
            return false;
        }
        try {
            if (length > BYTES_MAX
                    || !setSegmentBytes(segmentBytes)
                    || channel.send(content.clear().put(batch, 0, length).flip(), to) == 0) {
                return false;
            }
        } catch (IOException | UnsupportedAddressTypeException refused) {
            counts.add(UdpCounter.BATCHES_REFUSED);
            refusing.add(to);
            sinceRefusal += segments;
            return false;
        }
        counts.add(UdpCounter.SENT, segments);
        counts.add(UdpCounter.SENT_IN_BATCHES, segments);
        counts.add(UdpCounter.SENT_BYTES, length);
        return true;
    }

    /** Prepares the socket for a single datagram. */
    void switchOff() {
        setSegmentBytes(0);
    }

    private boolean setSegmentBytes(int wanted) {
        // The system reuses the descriptor of a closed socket.
        if (wanted != currentSegmentBytes && channel.isOpen()) {
            optionValue.putInt(0, wanted);
            try {
                if ((int) setsockopt.invokeExact() == 0) {
                    currentSegmentBytes = wanted;
                }
            } catch (Throwable broken) {
                throw new IllegalStateException("setsockopt cannot be called", broken);
            }
        }
        return wanted == currentSegmentBytes;
    }
}
