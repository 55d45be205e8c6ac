package dev.starling.internal.host.quic;

import dev.starling.internal.quic.QuicCounter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The transport's part of a link driver's counters. This class is thread-safe. */
final class TransportCounters {
    private static final List<String> NAMES = Arrays.stream(QuicCounter.values())
            .map(counter -> "quic-" + counter.name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toList();

    private final Map<String, AtomicLong> values = new ConcurrentHashMap<>();

    final AtomicLong bytesIn = named("link-bytes-in");
    final AtomicLong bytesOut = named("link-bytes-out");
    final AtomicLong open = named("links-open");
    final AtomicLong sendsFailed = named("quic-sends-failed");
    final AtomicLong buffersCapped = named("quic-buffers-capped");
    final AtomicLong packetsSent = named("quic-packets-sent");
    final AtomicLong packetsLost = named("quic-packets-lost");

    TransportCounters() {
        NAMES.forEach(this::named);
    }

    private AtomicLong named(String name) {
        return values.computeIfAbsent(name, first -> new AtomicLong());
    }

    void increment(String name) {
        named(name).incrementAndGet();
    }

    void increment(QuicCounter counter) {
        increment(NAMES.get(counter.ordinal()));
    }

    void addTo(Map<String, Long> totals) {
        values.forEach((name, value) -> totals.merge(name, value.get(), Long::sum));
    }
}
