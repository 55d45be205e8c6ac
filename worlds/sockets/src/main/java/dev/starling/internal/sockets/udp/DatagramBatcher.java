package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Batches a busy socket's output with UDP segmentation offload (GSO): consecutive datagrams of equal length to one
 * endpoint share a system call. On the wire they are ordinary datagrams, in order per endpoint, but may lack IPv4's
 * Don't Fragment bit. Confined to the loop's thread.
 */
final class DatagramBatcher {
    /**
     * The number of segments that every kernel with GSO accepts. Older kernels count the header towards their limit of
     * 64.
     */
    private static final int SEGMENTS_MAX = 63;

    private static final int BYTES_MAX = 65_000;
    private static final int WAITING_MAX = 256;

    /**
     * After this many datagrams were sent singly because of a refusal, batching is retried for all endpoints, since
     * paths change.
     */
    static final int REFUSED_FOR = 4096;

    final UdpSocket socket;
    private final SegmentOption segments;
    private final EndpointCache cache;
    private final UdpCounters counts;
    private final BiConsumer<Endpoint, byte[]> singly;
    private final ByteBuffer joined = ByteBuffer.allocateDirect(BYTES_MAX);
    private final Map<Endpoint, List<byte[]>> waiting = new LinkedHashMap<>();
    private final Set<Endpoint> refusing = new HashSet<>();
    private int count;
    private int sinceRefusal;

    /**
     * Creates the batcher.
     *
     * @param singly sends or drops one datagram, and counts it
     */
    DatagramBatcher(
            UdpSocket socket,
            SegmentOption segments,
            EndpointCache cache,
            UdpCounters counts,
            BiConsumer<Endpoint, byte[]> singly) {
        this.socket = socket;
        this.segments = segments;
        this.cache = cache;
        this.counts = counts;
        this.singly = singly;
    }

    void add(Endpoint to, byte[] data) {
        waiting.computeIfAbsent(to, any -> new ArrayList<>()).add(data);
        if (++count == WAITING_MAX) {
            flush();
        }
    }

    /** Sends all pending datagrams and switches segmentation off. */
    void flush() {
        if (count > 0) {
            waiting.forEach(this::send);
            waiting.clear();
            count = 0;
            segments.set(0);
        }
    }

    private void send(Endpoint to, List<byte[]> all) {
        for (int from = 0; from < all.size(); ) {
            List<byte[]> batch = all.subList(from, end(all, from));
            if (batch.size() == 1 || !sendJoined(to, batch)) {
                segments.set(0);
                for (byte[] data : batch) {
                    singly.accept(to, data);
                }
            }
            from += batch.size();
        }
    }

    /** Returns the end of the batch that starts at an index. Its last datagram may be shorter, but not empty. */
    private static int end(List<byte[]> all, int from) {
        int length = all.get(from).length;
        int most = Math.min(all.size(), from + Math.min(SEGMENTS_MAX, BYTES_MAX / Math.max(1, length)));
        int end = from + 1;
        while (end < most
                && all.get(end - 1).length == length
                && all.get(end).length <= length
                && all.get(end).length > 0) {
            end++;
        }
        return end;
    }

    /**
     * Sends a batch. Returns false if nothing was sent: a path with a smaller MTU refuses batches, and so do some
     * devices.
     */
    private boolean sendJoined(Endpoint to, List<byte[]> batch) {
        if (sinceRefusal >= REFUSED_FOR) {
            refusing.clear();
            sinceRefusal = 0;
        }
        if (refusing.contains(to)) {
            sinceRefusal += batch.size();
            return false;
        }
        joined.clear();
        for (byte[] data : batch) {
            joined.put(data);
        }
        try {
            if (!segments.set(batch.getFirst().length)
                    || socket.channel().send(joined.flip(), cache.address(to)) == 0) {
                return false;
            }
        } catch (IOException | UnsupportedAddressTypeException refused) {
            counts.add(UdpCounter.BATCHES_REFUSED, 1);
            refusing.add(to);
            sinceRefusal += batch.size();
            return false;
        }
        counts.add(UdpCounter.SENT, batch.size());
        counts.add(UdpCounter.SENT_IN_BATCHES, batch.size());
        counts.add(UdpCounter.SENT_BYTES, joined.limit());
        return true;
    }
}
