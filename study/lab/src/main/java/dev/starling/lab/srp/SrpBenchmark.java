package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static dev.starling.internal.core.util.Statistics.mean;
import static dev.starling.lab.srp.Measurement.Target.NONE;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.X25519;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.lab.experiment.Steps;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Benchmarks SRP on this machine: cache synchronization, relaying, decryption and memory. */
public final class SrpBenchmark {
    private static final int SEEDS = 50;
    private static final int DIFFERENCES = 1000;
    private static final int MESSAGES = 2000;
    private static final int ROUNDS = 4;
    private static final int FAST = 50_000;
    private static final int[] SLOW = {200, 2000};
    /** The packets per second that a peer with the default limits can relay to three others. */
    private static final int USUAL = 2600;

    private static final int LIVE_PEERS = 50;
    private static final int SIMULATED_PEERS = 128;
    private static final Duration SHORTLY = Duration.ofSeconds(1);

    /** The benchmarks that can be run individually. */
    public enum Part {
        SYNC,
        RELAY,
        OPEN,
        MEMORY
    }

    /**
     * The host facilities that a benchmark needs.
     *
     * @param worlds creates real worlds, each with its own threads
     * @param threadCpuNs the CPU time of the calling thread
     * @param liveHeapBytes the heap size after a garbage collection
     */
    public record Meters(Supplier<World> worlds, LongSupplier threadCpuNs, LongSupplier liveHeapBytes) {}

    private final Meters meters;
    private final Steps progress;
    private final Consumer<Measurement> listener;

    /**
     * Creates the benchmark.
     *
     * @param listener receives each measurement as soon as it is known
     */
    public SrpBenchmark(Meters meters, Steps progress, Consumer<Measurement> listener) {
        this.meters = meters;
        this.progress = progress;
        this.listener = listener;
    }

    /** Measures one part. */
    public void run(Part part) {
        switch (part) {
            case SYNC -> sync();
            case RELAY -> relay();
            case OPEN -> open();
            case MEMORY -> memory();
        }
    }

    private void report(String name, String what, double value, String unit, int runs) {
        listener.accept(new Measurement(name, what, Measurement.OURS, value, unit, NONE, runs));
    }

    private void sync() {
        progress.at("comparing caches", 0, 1);
        CacheSyncExperiment.Result equal = CacheSyncExperiment.run(0, 1);
        report("sync-equal", "equal caches: body of the one SYNC", equal.firstBody(), "B", 1);
        report("sync-equal-wire", "equal caches: on the wire, both ways", (double) equal.bytes(), "B", 1);
        List<CacheSyncExperiment.Result> hundred = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> CacheSyncExperiment.run(100, seed))
                .toList();
        double bytes = mean(hundred, run -> run.bytes() / 100.0);
        report("sync-difference", "100 of 6,000 differ: bytes sent per difference", bytes, "B", SEEDS);
        double once = 100 * mean(hundred, run -> run.roundTrips() == 1 ? 1 : 0);
        report("sync-one-round-trip", "100 of 6,000 differ: known in one round trip", once, "%", SEEDS);
        double seconds = CacheSyncExperiment.run(DIFFERENCES, 1).seconds();
        report("sync-thousand", "1,000 of 6,000 differ, 20 ms apart: simulated", seconds, "s", 1);
    }

    private void relay() {
        progress.at("relaying", 0, 2);
        try (World own = meters.worlds().get();
                World others = meters.worlds().get();
                BenchmarkPeer relay = new BenchmarkPeer(own, unlimited(), /* indexed= */ true, /* counting= */ false);
                RelayLoadTest load = new RelayLoadTest(others, relay.local())) {
            LongSupplier cpuNs = () -> relay.queryOnLoop(meters.threadCpuNs()::getAsLong);
            RelayLoadTest.Rates cold = load.offer(FAST, Duration.ZERO, cpuNs);
            report("relay-cold", "no rate limits, first 3 s: copies received per second", cold.arrived(), "", 1);
            RelayLoadTest.Rates warm = load.offer(FAST, Duration.ofSeconds(8), cpuNs);
            report("relay-offered", "no rate limits: PUBLISH packets sent per second", warm.offered(), "", 1);
            report("relay-arrived", "no rate limits: copies received per second", warm.arrived(), "", 1);
            double perCpu = warm.arrived() / warm.cpu();
            report("relay-per-cpu", "no rate limits: copies per CPU second of the relay", perCpu, "", 1);
        }
        progress.at("relaying", 1, 2);
        SrpConfig.Limits usual = SrpConfig.DEFAULT.limits();
        // An indexed peer sends at four times its configured rate.
        SrpConfig limited = rates(usual.sendPerSecond() / 4, usual.sendPerSecondPerPeer(), usual.receivePerSecond());
        try (World world = meters.worlds().get();
                BenchmarkPeer relay = new BenchmarkPeer(world, limited, /* indexed= */ true, /* counting= */ false);
                RelayLoadTest load = new RelayLoadTest(world, relay.local())) {
            slowly("relay-at-", "default limits", load);
            double peak = load.offer(USUAL, SHORTLY, () -> 0).arrived();
            double share = 100 * load.offer(4 * USUAL, SHORTLY, () -> 0).arrived() / peak;
            report("relay-overload", "default limits, fourfold overload: share of the peak rate", share, "%", 1);
        }
    }

    private void slowly(String name, String who, RelayLoadTest load) {
        for (int rate : SLOW) {
            double arrived = load.offer(rate, SHORTLY, () -> 0).arrived();
            report(
                    name + rate,
                    who + ", " + Measurement.number(rate) + " offered: received per second",
                    arrived,
                    "",
                    1);
        }
    }

    static SrpConfig unlimited() {
        return rates(4 * FAST, 4 * FAST, 4 * FAST);
    }

    private static SrpConfig rates(int out, int outToOne, int in) {
        SrpConfig.Limits usual = SrpConfig.DEFAULT.limits();
        return SrpConfig.DEFAULT.limits(usual.sendPerSecond(out)
                .sendPerSecondPerPeer(outToOne)
                .receivePerSecond(in)
                .receiveBurst(2 * in));
    }

    /**
     * Synchronizes with a bootstrap node of any implementation, whose cache must be empty, and then puts it under load.
     */
    public void beside(Endpoint other) {
        progress.at("the other seed", 0, 1);
        try (World world = meters.worlds().get();
                RelayLoadTest load = new RelayLoadTest(world, other)) {
            RelayLoadTest.Compared compared = load.compare(DIFFERENCES);
            String what = "the other seed, 1,000 of 6,000 differ: ";
            report("other-syncs", what + "SYNC, both ways", (double) compared.syncs(), "", 1);
            report("other-sync-seconds", what + "until equal", compared.seconds(), "s", 1);
            slowly("other-at-", "the other seed", load);
        }
    }

    private void open() {
        for (ClusterKeys keys : List.of(SimulatedSrpNetwork.SUBSCRIBERS, SimulatedSrpNetwork.SUBSCRIBERS.strict())) {
            String kind = keys.isStrict() ? "strict" : "ordinary";
            double first = 0;
            double best = 0;
            for (int round = 0; round < ROUNDS; round++) {
                progress.at("opening, " + kind, round, ROUNDS);
                best = Math.max(best, opened(keys, round));
                first = round == 0 ? best : first;
            }
            report("open-" + kind + "-first", kind + " group: deliveries per CPU second, first round", first, "", 1);
            report("open-" + kind, kind + " group: the same, best round", best, "", ROUNDS);
        }
        double most =
                IntStream.range(0, ROUNDS).mapToDouble(this::curvesAlone).max().orElseThrow();
        report("open-curves", "ordinary group: key agreements and verification alone", most, "", ROUNDS);
    }

    /**
     * Returns how many times per CPU second this machine performs the curve operations that the wire format requires to
     * read an ordinary message.
     */
    private double curvesAlone(int seed) {
        byte[] secret = Hashes.sha256(new byte[] {(byte) seed});
        byte[] point = X25519.publicKey(secret);
        byte[] author = Ed25519.publicKey(secret);
        byte[] message = new byte[RelayLoadTest.BODY_BYTES];
        byte[] signature = Ed25519.sign(secret, message);
        byte[] shared = new byte[X25519.KEY_BYTES];
        int done = 0;
        long before = meters.threadCpuNs().getAsLong();
        for (int i = 0; i < MESSAGES; i++) {
            boolean outer = X25519.agree(secret, point, shared);
            boolean inner = X25519.agree(secret, point, shared);
            done += outer && inner && Ed25519.verify(author, message, signature) ? 1 : 0;
        }
        return done * (double) SECOND / (meters.threadCpuNs().getAsLong() - before);
    }

    /** Returns the signed messages per CPU second that one peer validates, caches, relays, decrypts and verifies. */
    private double opened(ClusterKeys keys, long seed) {
        SimulatedSrpNetwork network = new SimulatedSrpNetwork(seed, SrpConfig.DEFAULT);
        SimulatedSrpPeer author =
                network.createPeer(Identity.generate(network.random), SrpConfig.DEFAULT, NatKind.OPEN, null);
        List<byte[]> datagrams = new ArrayList<>();
        author.watcher = event -> {
            if (event instanceof SrpEvent.Stored stored) {
                datagrams.add(SrpCodec.encode(stored.packet()));
            }
        };
        author.group = keys;
        SimulatedSrpPeer reader = network.add(keys);
        network.run(5);
        for (int i = 0; i < MESSAGES; i++) {
            author.publish(Bytes.wrap(new byte[RelayLoadTest.BODY_BYTES]), 0);
        }
        network.seeds.forEach(SimulatedSrpPeer::kill);
        Endpoint from = new Endpoint(IpAddress.parse("198.18.0.1"), 9000);
        long before = meters.threadCpuNs().getAsLong();
        for (byte[] datagram : datagrams) {
            reader.feed(new DatagramInput.Received<>(SrpMachine.MAIN, from, datagram));
            network.simulator.run(Duration.ofMillis(1));
        }
        return reader.delivered.size() * (double) SECOND / (meters.threadCpuNs().getAsLong() - before);
    }

    private void memory() {
        progress.at("memory", 0, 2);
        try (World world = meters.worlds().get()) {
            String seed = world.peer(options -> options.srpBootstrapNode(true).listen("127.0.0.1:0"))
                    .srpEndpoint()
                    .toString();
            long before = meters.liveHeapBytes().getAsLong();
            for (int i = 0; i < LIVE_PEERS; i++) {
                Peer peer = world.peer(options -> options.listen("127.0.0.1:0").bootstrap(seed));
                peer.joinGroup(GroupKeys.reference("claims", "subscribers"));
            }
            world.sleep(Duration.ofSeconds(12));
            double each = (meters.liveHeapBytes().getAsLong() - before) / 1000.0 / LIVE_PEERS;
            report("memory-live", "heap of an idle peer on sockets", each, "kB", 1);
        }
        progress.at("memory", 1, 2);
        long before = meters.liveHeapBytes().getAsLong();
        SimulatedSrpNetwork network = new SimulatedSrpNetwork(1, SrpConfig.DEFAULT);
        network.populate(SIMULATED_PEERS);
        network.run(180);
        long after = meters.liveHeapBytes().getAsLong();
        // Using the network after the garbage collection keeps it reachable during the collection.
        double each = (after - before) / 1000.0 / network.residents.size();
        report("memory-simulated", "heap of an idle simulated peer and its router", each, "kB", 1);
    }
}
