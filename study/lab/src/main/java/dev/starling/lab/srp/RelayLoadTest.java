package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A load test of a relay of any implementation on loopback, with one source peer and four sinks. */
final class RelayLoadTest implements AutoCloseable {
    static final int BODY_BYTES = 500;
    private static final int SINKS = 4;
    private static final int PRELOAD_PER_SECOND = 500;
    private static final Duration MEASURED = Duration.ofSeconds(3);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);
    private static final Duration SYNC_WAIT = Duration.ofSeconds(60);

    /** The configuration of the source and sinks: no cache synchronization, feeders, peer discovery or rate limits. */
    private static final SrpConfig PLAIN = SrpConfig.DEFAULT
            .repair(SrpConfig.DEFAULT.repair().none())
            .limits(SrpBenchmark.unlimited().limits().degree(0, 0));

    /** The packets offered, the copies received by the sinks, and the relay's CPU seconds, each per second. */
    record Rates(double offered, double arrived, double cpu) {}

    /**
     * The result of a synchronization.
     *
     * @param seconds its duration, or infinity if the caches were not equal within a minute
     */
    record Compared(long syncs, double seconds) {}

    private final World world;
    private final Endpoint relay;
    private final BenchmarkPeer source;
    private final List<BenchmarkPeer> sinks = new ArrayList<>();
    private final SplittableRandom random;

    RelayLoadTest(World world, Endpoint relay) {
        this.world = world;
        this.relay = relay;
        // Use new packets for each test, because a relay would treat those of an earlier test as duplicates.
        random = new SplittableRandom(world.newIdentity().hashCode());
        source = plain();
        source.awaitReady(relay);
    }

    private BenchmarkPeer plain() {
        BenchmarkPeer neighbour = new BenchmarkPeer(world, PLAIN, /* indexed= */ false, /* counting= */ true);
        neighbour.command(new SrpCommand.AddBootstrap(relay));
        return neighbour;
    }

    /**
     * Fills the relay's empty cache and synchronizes it with a new peer. Each side has half of the differing packets.
     */
    Compared compare(int differences) {
        List<SrpPacket> all = CacheSyncExperiment.packets(random, CacheSyncExperiment.PACKETS + differences / 2);
        world.sleep(Duration.ofSeconds(1));
        preload(all.subList(0, CacheSyncExperiment.PACKETS));
        // A relay that has just started may drop the first packets. The new peer lacks them too, so they are repeated.
        preload(all.subList(0, differences / 2));
        try (BenchmarkPeer late =
                new BenchmarkPeer(world, SrpConfig.DEFAULT, /* indexed= */ false, /* counting= */ false)) {
            late.command(new SrpCommand.Restore(new SrpState(List.of(), all.subList(differences / 2, all.size()), 0)));
            late.command(new SrpCommand.AddBootstrap(relay));
            late.awaitReady(relay);
            Duration began = world.elapsed();
            while (late.queryOnLoop(late.machine::cachePackets) < all.size()
                    || late.count("out.publish") < differences / 2) {
                if (world.elapsed().minus(began).compareTo(SYNC_WAIT) > 0) {
                    return new Compared(late.count("in.sync") + late.count("out.sync"), Double.POSITIVE_INFINITY);
                }
                world.sleep(LOOK_AGAIN);
            }
            return new Compared(
                    late.count("in.sync") + late.count("out.sync"),
                    seconds(world.elapsed().minus(began)));
        }
    }

    private void preload(List<SrpPacket> packets) {
        source.offer(packets.stream().map(SrpCodec::encode).iterator(), relay, PRELOAD_PER_SECOND);
        world.sleep(Duration.ofSeconds(packets.size() / PRELOAD_PER_SECOND + 2));
    }

    private static double seconds(Duration time) {
        return time.toNanos() / (double) SECOND;
    }

    /**
     * Offers packets at a rate and measures the result.
     *
     * @param cpuNs returns the relay's CPU time so far
     */
    Rates offer(int perSecond, Duration warmUp, LongSupplier cpuNs) {
        while (sinks.size() < SINKS) {
            sinks.add(plain());
        }
        sinks.forEach(sink -> sink.awaitReady(relay));
        Bytes group = JunkPackets.group(1);
        SplittableRandom own = random.split();
        source.offer(
                Stream.generate(() -> SrpCodec.encode(
                                JunkPackets.packet(own, group, BODY_BYTES).build()))
                        .iterator(),
                relay,
                perSecond);
        world.sleep(warmUp);
        Rates before = totals(cpuNs);
        Duration began = world.elapsed();
        world.sleep(MEASURED);
        Rates after = totals(cpuNs);
        double seconds = seconds(world.elapsed().minus(began));
        source.offer(Collections.emptyIterator(), relay, 0);
        return new Rates(
                (after.offered() - before.offered()) / seconds,
                (after.arrived() - before.arrived()) / seconds,
                (after.cpu() - before.cpu()) / seconds);
    }

    private Rates totals(LongSupplier cpuNs) {
        long arrived = sinks.stream()
                .mapToLong(sink -> sink.queryOnLoop(() -> sink.counted))
                .sum();
        return new Rates(
                source.queryOnLoop(() -> source.offered), (double) arrived, cpuNs.getAsLong() / (double) SECOND);
    }

    @Override
    public void close() {
        source.close();
        sinks.forEach(BenchmarkPeer::close);
    }
}
