package dev.starling.internal.host.libp2p.resources;

import dev.starling.core.IpAddress;
import dev.starling.internal.libp2p.resources.Refusal;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Shares a host's streams between remote addresses. An address may open a stream only while it holds fewer than remain free, so it takes
 * many addresses to lock others out. Relayed connections count as one address, and loopback is exempt. This class is thread-safe.
 */
public final class StreamShares {
    private final int max;
    private final AtomicInteger total = new AtomicInteger();
    private final Map<Optional<IpAddress>, Integer> byAddress = new ConcurrentHashMap<>();

    /** @param max the limit on the host's inbound streams */
    public StreamShares(int max) {
        this.max = max;
    }

    private static boolean isExempt(Optional<IpAddress> address) {
        return address.isPresent() && address.get().isLoopback();
    }

    Optional<Refusal> check(Optional<IpAddress> address) {
        int held = byAddress.getOrDefault(address, 0);
        return held == 0 || held < max - total.get()
                ? Optional.empty()
                : Optional.of(new Refusal("system", "streams.in", total.get(), 1, max));
    }

    void add(Optional<IpAddress> address, int streams) {
        if (streams != 0 && !isExempt(address)) {
            total.addAndGet(streams);
            byAddress.merge(address, streams, (held, more) -> held + more == 0 ? null : held + more);
        }
    }
}
