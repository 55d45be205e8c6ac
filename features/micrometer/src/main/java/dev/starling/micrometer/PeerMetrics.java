package dev.starling.micrometer;

import dev.starling.internal.host.counters.CounterCatalog;
import dev.starling.internal.host.counters.CounterDefinition;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Registers the counters and gauges of {@link Peer#status()} as meters whose names begin with {@code starling.}.
 *
 * <pre>{@code
 * try (PeerMetrics metrics = new PeerMetrics(peer)) {
 *     metrics.bindTo(registry);
 *     world.awaitClose();
 * }
 * }</pre>
 *
 * <p>Many counters exist only after their first event, so a virtual thread reads the status at an interval and registers
 * the new ones. A registry reads the latest values and never waits for the peer. If the peer does not answer, the meters
 * keep their values and a warning is logged. This class is thread-safe, and is for peers of the real world.
 */
public final class PeerMetrics implements MeterBinder, AutoCloseable {
    private static final Duration INTERVAL_DEFAULT = Duration.ofSeconds(5);

    private record Series(CounterDefinition definition, Map<String, String> labels) {}

    private record Registration(MeterRegistry registry, Meter meter) {}

    private final Peer peer;
    private final Tags tags;
    private final Duration interval;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<Series, AtomicLong> values = new HashMap<>();
    private final List<MeterRegistry> registries = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private boolean failing;

    /** Creates a binder without tags, which reads the peer's status every five seconds. */
    public PeerMetrics(Peer peer) {
        this(peer, Tags.empty(), INTERVAL_DEFAULT);
    }

    /**
     * Creates a binder.
     *
     * @param tags added to every meter; peers that share a registry need different tags
     * @param interval the time between two readings of the peer's status
     * @throws IllegalArgumentException if the interval is not positive
     */
    public PeerMetrics(Peer peer, Iterable<Tag> tags, Duration interval) {
        if (!interval.isPositive()) {
            throw new IllegalArgumentException("the interval must be positive, not " + interval);
        }
        this.peer = peer;
        this.tags = Tags.of(tags);
        this.interval = interval;
    }

    /**
     * Registers the meters. It blocks for one reading of the peer's status, so do not call it on an event loop.
     *
     * @throws IllegalStateException if this binder is closed
     */
    @Override
    public void bindTo(MeterRegistry registry) {
        lock.lock();
        try {
            if (isClosed()) {
                throw new IllegalStateException("this PeerMetrics is closed; create a new one");
            }
            if (registries.isEmpty()) {
                Thread.ofVirtual().name("starling-metrics").start(this::poll);
            }
            registries.add(registry);
            values.forEach((series, value) -> register(registry, series, value));
            refresh();
        } finally {
            lock.unlock();
        }
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void poll() {
        try {
            while (!closed.await(interval.toNanos(), TimeUnit.NANOSECONDS)) {
                refresh();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void refresh() {
        lock.lock();
        try {
            if (!isClosed()) {
                update(peer.status().counters());
                failing = false;
            }
        } catch (PeerException e) {
            if (!failing) {
                System.getLogger("dev.starling.micrometer")
                        .log(
                                System.Logger.Level.WARNING,
                                "cannot read the peer's counters, so its meters keep their values: " + e.getMessage());
            }
            failing = true;
        } finally {
            lock.unlock();
        }
    }

    private void update(Map<String, Long> counters) {
        Map<Series, Long> current = new HashMap<>();
        for (CounterCatalog.Sample sample : CounterCatalog.samples(counters)) {
            current.put(new Series(sample.definition(), sample.labels()), sample.value());
        }
        // The peer omits some gauges while they are zero.
        values.keySet().stream()
                .filter(series -> series.definition().isGauge())
                .forEach(series -> current.putIfAbsent(series, 0L));
        current.forEach((series, number) -> {
            AtomicLong known = values.get(series);
            if (known != null) {
                known.set(number);
            } else {
                AtomicLong value = new AtomicLong(number);
                values.put(series, value);
                registries.forEach(registry -> register(registry, series, value));
            }
        });
    }

    private void register(MeterRegistry registry, Series series, AtomicLong value) {
        CounterDefinition definition = series.definition();
        Tags all = tags.and(series.labels().entrySet().stream()
                .map(label -> Tag.of(label.getKey(), label.getValue()))
                .toList());
        String unit = definition.isBytes() ? BaseUnits.BYTES : null;
        Meter meter = definition.isGauge()
                ? Gauge.builder(definition.meterName(), value, AtomicLong::doubleValue)
                        .tags(all)
                        .baseUnit(unit)
                        .description(definition.description())
                        .register(registry)
                : FunctionCounter.builder(definition.meterName(), value, AtomicLong::doubleValue)
                        .tags(all)
                        .baseUnit(unit)
                        .description(definition.description())
                        .register(registry);
        registrations.add(new Registration(registry, meter));
    }

    /** Stops reading the peer's status and removes the meters from all registries. The peer stays open. */
    @Override
    public void close() {
        closed.countDown();
        lock.lock();
        try {
            registrations.forEach(each -> each.registry().remove(each.meter()));
            registrations.clear();
        } finally {
            lock.unlock();
        }
    }
}
