package dev.starling.net.udp;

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
 * What a busy socket sends in one round of its loop: datagrams of one length that follow each other to one endpoint take one way through the kernel. On the
 * wire they are datagrams as others, each endpoint's in their order, but may lack IPv4's Don't Fragment. For the loop's thread.
 */
final class Batches {
    /** What every kernel with the option takes in one call: older ones count the headers among their 64. */
    private static final int SEGMENTS_MAX = 63;

    private static final int BYTES_MAX = 65_000;
    private static final int WAITING_MAX = 256;

    /** After so many datagrams that went singly for a refusal, batches are tried everywhere again: paths change. */
    static final int REFUSED_FOR = 4096;

    final UdpSocket socket;
    private final SegmentOption segments;
    private final EndpointCache cache;
    private final Counts counts;
    private final BiConsumer<Endpoint, byte[]> singly;
    private final ByteBuffer joined = ByteBuffer.allocateDirect(BYTES_MAX);
    private final Map<Endpoint, List<byte[]>> waiting = new LinkedHashMap<>();
    private final Set<Endpoint> refusing = new HashSet<>();
    private int count;
    private int sinceRefusal;

    /** @param singly sends or drops one datagram, and counts either */
    Batches(
            UdpSocket socket,
            SegmentOption segments,
            EndpointCache cache,
            Counts counts,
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

    /** Afterwards the socket cuts nothing. */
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

    /** The last of a batch may be shorter, but not empty. */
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

    /** False where none has left: a path whose packets are shorter refuses a batch, and so do some devices. */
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
            counts.add(Count.BATCHES_REFUSED, 1);
            refusing.add(to);
            sinceRefusal += batch.size();
            return false;
        }
        counts.add(Count.SENT, batch.size());
        counts.add(Count.SENT_IN_BATCHES, batch.size());
        counts.add(Count.SENT_BYTES, joined.limit());
        return true;
    }
}
