package dev.starling.datagramflow;

import static dev.starling.datagramflow.FlowCodec.FRAGMENT_BYTES;

import dev.starling.core.Env;
import dev.starling.datagramflow.FlowRecord.Fragment;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Joins the fragments of one flow's datagrams, which may arrive in any order. */
final class Reassembler {
    /** The limit on the buffers of incomplete datagrams. It holds four of the largest size. */
    private static final int BYTES_MAX = 4 * (FlowCodec.PAYLOAD_BYTES_MAX + FRAGMENT_BYTES);

    private record Key(int timestamp, int id, int count) {}

    private static final class Partial {
        final byte[] buffer;
        final long expiryNs;
        /** One bit for each fragment that has not arrived. A datagram has at most 58. */
        long missing;

        int length;

        Partial(int count, long expiryNs) {
            buffer = new byte[count * FRAGMENT_BYTES];
            missing = (1L << count) - 1;
            this.expiryNs = expiryNs;
        }
    }

    private final SequencedMap<Key, Partial> partials = new LinkedHashMap<>(2);
    private int bytes;

    /** Adds a fragment, and returns the datagram if it is now complete. */
    byte @Nullable [] add(Fragment fragment, long expiryNs) {
        if (fragment.count() == 1) {
            return fragment.data();
        }
        Key key = new Key(fragment.timestamp(), fragment.id(), fragment.count());
        Partial partial = partials.get(key);
        if (partial == null) {
            partial = new Partial(fragment.count(), expiryNs);
            partials.put(key, partial);
            bytes += partial.buffer.length;
        }
        int offset = fragment.index() * FRAGMENT_BYTES;
        System.arraycopy(fragment.data(), 0, partial.buffer, offset, fragment.data().length);
        partial.length = Math.max(partial.length, offset + fragment.data().length);
        partial.missing &= ~(1L << fragment.index());
        if (partial.missing != 0) {
            return null;
        }
        partials.remove(key);
        bytes -= partial.buffer.length;
        return Arrays.copyOf(partial.buffer, partial.length);
    }

    /** Discards the oldest incomplete datagrams while they have expired or exceed the limit, and returns their number. */
    int evict(long nowNs) {
        int evicted = 0;
        while (!partials.isEmpty() && (bytes > BYTES_MAX || deadlineNs() <= nowNs)) {
            bytes -= partials.pollFirstEntry().getValue().buffer.length;
            evicted++;
        }
        return evicted;
    }

    long deadlineNs() {
        return partials.isEmpty() ? Env.NEVER : partials.firstEntry().getValue().expiryNs;
    }
}
