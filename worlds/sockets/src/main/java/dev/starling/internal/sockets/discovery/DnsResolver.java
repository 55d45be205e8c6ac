package dev.starling.internal.sockets.discovery;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.platform.Uninterruptibly;
import dev.starling.internal.libp2p.discovery.DnsaddrInput;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.sockets.loop.EventLoops;
import dev.starling.peer.PeerException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Resolves {@code /dnsaddr}, {@code /dns}, {@code /dns4} and {@code /dns6} addresses, such as those of bootstrap lists.
 * This class is thread-safe.
 */
public final class DnsResolver implements AutoCloseable {
    private final EventLoopGroup owned;
    private final EventLoop loop;
    private final DnsSettings settings;
    private final SlowQueries lookups;
    /** Accessed only on the event loop. */
    private final Set<DnsResolution> running = new LinkedHashSet<>();

    private final AtomicBoolean closed = new AtomicBoolean();

    private DnsResolver(EventLoopGroup owned, EventLoop loop, DnsSettings settings) {
        this.owned = owned;
        this.loop = loop;
        this.settings = settings;
        lookups = new SlowQueries(loop, settings);
    }

    /**
     * Opens a resolver with its own daemon thread.
     *
     * @throws PeerException with {@code CANNOT_BIND} if the process has no file descriptors left
     */
    public static DnsResolver open(DnsSettings settings) {
        EventLoopGroup group;
        try {
            group = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("starling-dns", true), NioIoHandler.newFactory());
        } catch (IllegalStateException e) {
            throw EventLoops.cannotStart(e);
        }
        return new DnsResolver(group, group.next(), settings);
    }

    /**
     * Resolves an address. One without a name resolves to itself. The future never fails, because its result lists the
     * problems. Cancelling it abandons the queries.
     */
    public CompletableFuture<DnsaddrOutput.Done> resolve(Multiaddr address) {
        return resolve(address, found -> {});
    }

    /** Resolves an address, and passes addresses to {@code early} on the resolver's thread while other lookups are running. */
    public CompletableFuture<DnsaddrOutput.Done> resolve(Multiaddr address, Consumer<List<Multiaddr>> early) {
        CompletableFuture<DnsaddrOutput.Done> result = new CompletableFuture<>();
        try {
            loop.execute(() -> begin(address, early, result));
        } catch (RejectedExecutionException closedLoop) {
            result.complete(failed(address, "the resolver is closed"));
        }
        return result;
    }

    /** Queries the TXT records of a name, as {@link dev.starling.internal.host.link.LinkDriver#resolveTxt} describes. */
    public Resolving resolveTxt(String name, Consumer<TxtRecords> response) {
        DnsaddrOutput.Lookup lookup = new DnsaddrOutput.Lookup(0, DnsaddrOutput.Kind.TXT, name);
        CompletableFuture<Future<?>> query = new CompletableFuture<>();
        try {
            loop.execute(() -> query.complete(lookups.query(lookup, result -> {
                if (result.input() instanceof DnsaddrInput.Texts found) {
                    response.accept(new TxtRecords(found.texts(), result.remainingTtl()));
                } else if (result.conclusive()) {
                    response.accept(TxtRecords.NONE);
                }
            })));
        } catch (RejectedExecutionException e) {
            throw new PeerException(PeerException.Code.CLOSED, "the resolver is closed", e);
        }
        return () -> {
            var unused = query.thenAccept(started -> started.cancel(false));
        };
    }

    private static DnsaddrOutput.Done failed(Multiaddr address, String why) {
        return new DnsaddrOutput.Done(List.of(), List.of(address + ": " + why));
    }

    private void begin(
            Multiaddr address, Consumer<List<Multiaddr>> early, CompletableFuture<DnsaddrOutput.Done> result) {
        if (closed.get()) {
            result.complete(failed(address, "the resolver is closed"));
            return;
        }
        if (running.size() >= settings.resolutions()) {
            result.complete(failed(address, "more than " + settings.resolutions() + " resolutions at once"));
            return;
        }
        DnsResolution resolution = new DnsResolution(loop, lookups, settings.limits(), early, result);
        running.add(resolution);
        result.whenComplete((done, problem) -> {
            if (loop.inEventLoop()) {
                end(resolution);
            } else if (!closed.get()) {
                loop.execute(() -> end(resolution));
            }
        });
        resolution.start(address);
    }

    private void end(DnsResolution resolution) {
        resolution.cancel();
        running.remove(resolution);
    }

    /** Ends the running resolutions and stops the resolver's own thread. Further calls have no effect. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        CountDownLatch ended = new CountDownLatch(1);
        Runnable end = () -> {
            List.copyOf(running).forEach(DnsResolution::close);
            lookups.close();
            ended.countDown();
        };
        if (loop.inEventLoop()) {
            end.run();
        } else {
            loop.execute(end);
            Uninterruptibly.await(ended::await);
        }
        owned.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        if (!loop.inEventLoop()) {
            // The thread still loads classes while it shuts down, which fails once a container has closed the class
            // loader.
            loop.terminationFuture().awaitUninterruptibly();
        }
    }
}
