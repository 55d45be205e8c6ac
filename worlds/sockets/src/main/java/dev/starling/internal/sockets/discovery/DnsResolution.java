package dev.starling.internal.sockets.discovery;

import dev.starling.core.Env;
import dev.starling.core.Span;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.discovery.DnsaddrConfig;
import dev.starling.internal.libp2p.discovery.DnsaddrInput;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.sockets.udp.WorldClock;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The resolution of one address. It drives a {@link DnsaddrMachine} on the event loop. */
final class DnsResolution implements Env<DnsaddrOutput> {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final EventLoop loop;
    private final SlowQueries lookups;
    private final DnsaddrMachine machine;
    private final Consumer<List<Multiaddr>> early;
    private final CompletableFuture<DnsaddrOutput.Done> result;
    private final WorldClock clock = WorldClock.system();
    private final Map<Integer, Future<?>> queries = new LinkedHashMap<>();
    private final List<DnsaddrOutput> outputs = new ArrayList<>();
    private @Nullable Future<?> tick;

    DnsResolution(
            EventLoop loop,
            SlowQueries lookups,
            DnsaddrConfig limits,
            Consumer<List<Multiaddr>> early,
            CompletableFuture<DnsaddrOutput.Done> result) {
        this.loop = loop;
        this.lookups = lookups;
        this.early = early;
        this.result = result;
        machine = new DnsaddrMachine(limits);
    }

    void start(Multiaddr address) {
        feed(new DnsaddrInput.Ask(address));
        long deadlineNs = machine.deadlineNs();
        if (deadlineNs != NEVER) {
            tick = loop.schedule(() -> feed(new DnsaddrInput.Tick()), deadlineNs - clock.nowNs(), TimeUnit.NANOSECONDS);
        }
    }

    /** Cancels the outstanding queries. */
    void cancel() {
        feed(new DnsaddrInput.Cancel());
        if (tick != null) {
            tick.cancel(false);
        }
    }

    /** Fails the resolution, because the resolver is being closed. */
    void close() {
        cancel();
        result.complete(new DnsaddrOutput.Done(List.of(), List.of("the resolver is closed")));
    }

    private void feed(DnsaddrInput input) {
        machine.handle(input, this);
        List<DnsaddrOutput> now = List.copyOf(outputs);
        outputs.clear();
        for (DnsaddrOutput output : now) {
            switch (output) {
                case DnsaddrOutput.Lookup lookup -> query(lookup);
                case DnsaddrOutput.Abandon(int lookup) -> {
                    Future<?> pending = queries.remove(lookup);
                    if (pending != null) {
                        pending.cancel(false);
                    }
                }
                case DnsaddrOutput.Done done -> result.complete(done);
            }
        }
        List<Multiaddr> found = machine.takeNewAddresses();
        if (!found.isEmpty()) {
            early.accept(found);
        }
    }

    private void query(DnsaddrOutput.Lookup lookup) {
        // The response is queued, because a cached one would otherwise reach the machine while its outputs are being
        // performed.
        Future<?> pending = lookups.query(
                lookup,
                answer -> loop.execute(() -> {
                    queries.remove(lookup.lookup());
                    feed(answer.input());
                }));
        queries.put(lookup.lookup(), pending);
    }

    @Override
    public long nowNs() {
        return clock.nowNs();
    }

    @Override
    public long epochMs() {
        return clock.epochMs();
    }

    @Override
    public RandomGenerator random() {
        return RANDOM;
    }

    @Override
    public Span span() {
        return Span.NONE;
    }

    @Override
    public void out(DnsaddrOutput output) {
        outputs.add(output);
    }
}
