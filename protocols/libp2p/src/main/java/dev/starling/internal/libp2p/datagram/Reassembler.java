package dev.starling.internal.libp2p.datagram;

import static dev.starling.internal.libp2p.datagram.FlowCodec.FRAGMENT_BYTES;

import dev.starling.core.Env;
import dev.starling.internal.libp2p.datagram.FlowRecord.Fragment;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Joins the fragments of one flow's datagrams, which may arrive in any order. */
final class Reassembler {
    /** The limit on the sizes of incomplete datagrams. It holds four of the largest size. */
    private static final int BYTES_MAX = 4 * (FlowCodec.PAYLOAD_BYTES_MAX + FRAGMENT_BYTES);

    private record Key(int timestamp, int id, int count) {}

    /** It holds only the fragments that have arrived, so that a short record cannot cause a large allocation. */
    private static final class Partial {
        final byte[][] fragments;
        final long expiryNs;
        /** One bit for each fragment that has not arrived. A datagram has at most 58. */
        long missing;

        Partial(int count, long expiryNs) {
            fragments = new byte[count][];
            missing = (1L << count) - 1;
            this.expiryNs = expiryNs;
        }

        int reservedBytes() {
            return fragments.length * FRAGMENT_BYTES;
        }

        byte[] join() {
            int last = fragments.length - 1;
            ByteBuffer whole = ByteBuffer.allocate(last * FRAGMENT_BYTES + fragments[last].length);
            for (byte[] fragment : fragments) {
                whole.put(fragment);
            }
            return whole.array();
        }
    }

    private final SequencedMap<Key, Partial> partials = new LinkedHashMap<>(2);
    private final MemoryShare memory;
    private int bytes;

    Reassembler(MemoryShare memory) {
        this.memory = memory;
    }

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
            bytes += partial.reservedBytes();
        }
        partial.fragments[fragment.index()] = fragment.data();
        partial.missing &= ~(1L << fragment.index());
        if (partial.missing != 0) {
            return null;
        }
        partials.remove(key);
        bytes -= partial.reservedBytes();
        return partial.join();
    }

    /** Discards the oldest incomplete datagrams while they have expired or exceed a limit, and returns their number. */
    int evict(long nowNs) {
        int evicted = 0;
        while (bytes > BYTES_MAX || (!partials.isEmpty() && deadlineNs() <= nowNs) || !memory.resize(bytes)) {
            bytes -= partials.pollFirstEntry().getValue().reservedBytes();
            evicted++;
        }
        return evicted;
    }

    long deadlineNs() {
        return partials.isEmpty() ? Env.NEVER : partials.firstEntry().getValue().expiryNs;
    }
}
