package dev.starling.internal.ipfs.bitswap;

import dev.starling.encoding.Cid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The client's view of one source. Its window limits the bytes in flight. The window doubles with each round trip while blocks arrive
 * promptly, and shrinks when they queue up. A slow source therefore holds few requests, and all sources finish at about the same time.
 */
final class SourceState {
    private static final long ASSUMED_LATENCY_NS = 500_000_000L;

    final String name;
    /** The want-blocks in flight, oldest first, with the time at which each was sent. */
    final Map<PendingWant, Long> requests = new LinkedHashMap<>();
    /** The entries that are sent at the end of the current input. */
    final List<BitswapMessage.Entry> outbox = new ArrayList<>();

    /** The time at which data last arrived, or at which the source got requests after having had none. */
    long activeNs;

    boolean hasAbandonedWants;
    int corruptBlocks;
    long distrustedUntilNs;

    private final BitswapConfig config;
    private long windowBytes;
    private long bytesInFlight;
    private long latencyNs = ASSUMED_LATENCY_NS;
    private long latencyMinNs = Long.MAX_VALUE;
    private int priority = Integer.MAX_VALUE;

    SourceState(String name, BitswapConfig config) {
        this.name = name;
        this.config = config;
        windowBytes = config.windowBytesFirst();
    }

    boolean hasRoom() {
        return bytesInFlight < windowBytes && requests.size() < config.requestsPerSourceMax();
    }

    /** Returns the used fraction of the window. */
    double load() {
        return (double) bytesInFlight / windowBytes;
    }

    /** Returns the smoothed time from a request to its block. */
    long latencyNs() {
        return latencyNs;
    }

    /** Falling priorities make the server answer in the order of the requests. */
    void send(Cid cid, BitswapMessage.Kind kind) {
        boolean cancel = kind == BitswapMessage.Kind.CANCEL;
        outbox.add(new BitswapMessage.Entry(cid, kind, cancel ? 0 : priority, !cancel));
        priority = priority == 1 ? Integer.MAX_VALUE : priority - 1;
    }

    void request(PendingWant want, long nowNs) {
        if (requests.isEmpty()) {
            activeNs = nowNs;
        }
        requests.put(want, nowNs);
        bytesInFlight += want.expectedBytes;
        send(want.cid, BitswapMessage.Kind.WANT_BLOCK);
    }

    /** Returns the time at which the block was requested, or null if it is not in flight. */
    @Nullable
    Long release(PendingWant want) {
        Long sentNs = requests.remove(want);
        if (sentNs != null) {
            bytesInFlight -= want.expectedBytes;
        }
        return sentNs;
    }

    void delivered(int bytes, long tookNs) {
        latencyNs = latencyMinNs == Long.MAX_VALUE ? tookNs : (3 * latencyNs + tookNs) / 4;
        latencyMinNs = Math.min(latencyMinNs, tookNs);
        boolean prompt = tookNs < Math.min(latencyMinNs, config.queueDelayNs()) + config.queueDelayNs();
        resize(prompt ? windowBytes + bytes : windowBytes - bytes / 2);
    }

    /** Records that a request was still unanswered after {@code waitedNs}, when another source took it over. */
    void overtaken(long waitedNs) {
        latencyNs = Math.max(latencyNs, waitedNs);
        resize(windowBytes / 2);
    }

    private void resize(long bytes) {
        windowBytes = Math.clamp(bytes, config.windowBytesMin(), config.windowBytesMax());
    }
}
