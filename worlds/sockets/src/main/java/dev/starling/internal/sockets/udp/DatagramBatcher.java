package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.listen.UdpPort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects a busy port's output, and joins consecutive datagrams of equal length on one path, so that they can share a system call.
 * They stay in order for each path. Confined to the loop's thread.
 */
final class DatagramBatcher {
    /** Sends like {@link UdpPort#send}. */
    interface Sender {
        void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes);
    }

    private record Path(@Nullable IpAddress from, Endpoint to) {}

    private static final int WAITING_MAX = 256;

    private final Sender sender;
    private final byte[] joined = new byte[SegmentOffload.BYTES_MAX];
    private final Map<Path, List<byte[]>> waiting = new LinkedHashMap<>();
    private int count;

    DatagramBatcher(Sender sender) {
        this.sender = sender;
    }

    void add(@Nullable IpAddress from, Endpoint to, byte[] data) {
        waiting.computeIfAbsent(new Path(from, to), any -> new ArrayList<>()).add(data);
        if (++count == WAITING_MAX) {
            flush();
        }
    }

    void flush() {
        if (count > 0) {
            waiting.forEach(this::send);
            waiting.clear();
            count = 0;
        }
    }

    private void send(Path path, List<byte[]> all) {
        for (int from = 0; from < all.size(); ) {
            List<byte[]> batch = all.subList(from, end(all, from));
            byte[] first = batch.getFirst();
            if (batch.size() == 1) {
                sender.send(path.from(), path.to(), first, first.length, first.length);
            } else {
                sender.send(path.from(), path.to(), joined, join(batch), first.length);
            }
            from += batch.size();
        }
    }

    /** Returns the end of the batch that starts at an index. Its last datagram may be shorter, but not empty. */
    private int end(List<byte[]> all, int from) {
        int length = all.get(from).length;
        int most =
                Math.min(all.size(), from + Math.min(SegmentOffload.SEGMENTS_MAX, joined.length / Math.max(1, length)));
        int end = from + 1;
        while (end < most
                && all.get(end - 1).length == length
                && all.get(end).length <= length
                && all.get(end).length > 0) {
            end++;
        }
        return end;
    }

    private int join(List<byte[]> batch) {
        int length = 0;
        for (byte[] data : batch) {
            System.arraycopy(data, 0, joined, length, data.length);
            length += data.length;
        }
        return length;
    }
}
