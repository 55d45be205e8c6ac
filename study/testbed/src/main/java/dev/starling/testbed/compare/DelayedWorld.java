package dev.starling.testbed.compare;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.host.PathDelay;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A world on one machine that emulates the latencies of {@link PairDelays}: each peer delays the data that it receives
 * from another. Peers are numbered in the order in which they are opened.
 */
final class DelayedWorld implements World, InternalWorld {
    private final World world;
    private final PairDelays delays;
    private final Map<Endpoint, Integer> numbers = new ConcurrentHashMap<>();
    private final AtomicInteger peers = new AtomicInteger();

    DelayedWorld(World world, PairDelays delays) {
        this.world = world;
        this.delays = delays;
    }

    /** The inbound delays of one peer. */
    private final class Path implements PathDelay {
        private final int number;

        Path(int number) {
            this.number = number;
        }

        @Override
        public long delayNs(Endpoint from) {
            Integer other = numbers.get(from);
            return other == null ? 0 : delays.delayNs(number, other);
        }

        @Override
        public void began(Endpoint local) {
            numbers.put(local, number);
        }
    }

    @Override
    public Peer peer(Identity identity, Consumer<PeerOptions> options) {
        int number = peers.getAndIncrement();
        boolean[] datagrams = new boolean[1];
        Peer peer = world.peer(identity, set -> {
            options.accept(set);
            PeerSettings.of(set).pathDelay(new Path(number));
            datagrams[0] = PeerSettings.of(set).isSrpEnabled();
        });
        if (datagrams[0]) {
            numbers.put(peer.srpEndpoint(), number);
        }
        peer.addresses().stream()
                .map(Multiaddr::endpoint)
                .flatMap(java.util.Optional::stream)
                .forEach(endpoint -> numbers.put(endpoint, number));
        return peer;
    }

    /** Returns the link driver without delays, because the compared job uses only peers. */
    @Override
    public LinkDriver newLinkDriver() {
        return InternalWorld.of(world).newLinkDriver();
    }

    @Override
    public Identity newIdentity() {
        return world.newIdentity();
    }

    @Override
    public Duration elapsed() {
        return world.elapsed();
    }

    @Override
    public void sleep(Duration duration) {
        world.sleep(duration);
    }

    @Override
    public void spawn(String name, Runnable body) {
        world.spawn(name, body);
    }

    @Override
    public <T> Pending<T> pending() {
        return world.pending();
    }

    @Override
    public DatagramDriver newDatagramDriver() {
        return world.newDatagramDriver();
    }

    @Override
    public Map<String, String> environment() {
        return InternalWorld.of(world).environment();
    }

    @Override
    public Clock clock() {
        return world.clock();
    }

    @Override
    public RandomGenerator random() {
        return world.random();
    }

    @Override
    public ScheduledExecutorService newScheduledExecutor(int threads) {
        return world.newScheduledExecutor(threads);
    }

    @Override
    public Lock newLock() {
        return world.newLock();
    }

    @Override
    public <T> BlockingQueue<T> newQueue(int capacity) {
        return world.newQueue(capacity);
    }

    @Override
    public void awaitClose() {
        world.awaitClose();
    }

    @Override
    public String name() {
        return world.name();
    }

    @Override
    public DrainReport drain(Duration timeout) {
        return world.drain(timeout);
    }

    @Override
    public void close() {
        world.close();
    }
}
