package dev.starling.testbed.srp;

import static dev.starling.testbed.srp.Figure.Aim.NONE;
import static dev.starling.testbed.srp.Figure.Aim.atLeast;
import static dev.starling.testbed.srp.Figure.Aim.atMost;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Ed25519;
import dev.starling.identity.Hashes;
import dev.starling.identity.Identity;
import dev.starling.identity.X25519;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.sim.NatKind;
import dev.starling.srp.ClusterKeys;
import dev.starling.srp.SrpCodec;
import dev.starling.srp.SrpConfig;
import dev.starling.srp.SrpEvent;
import dev.starling.srp.SrpMachine;
import dev.starling.testbed.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Benchmarks SRP on this machine: cache synchronization, relaying, decryption and memory. */
public final class Bench {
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
    private final Progress progress;
    private final Consumer<Figure> told;

    /**
     * Creates the benchmark.
     *
     * @param told receives each measurement as soon as it is known
     */
    public Bench(Meters meters, Progress progress, Consumer<Figure> told) {
        this.meters = meters;
        this.progress = progress;
        this.told = told;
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

    private void tell(String name, String what, double value, String unit, Figure.Aim aim, int runs) {
        told.accept(new Figure(name, what, Figure.OURS, value, unit, aim, runs));
    }

    private void sync() {
        progress.at("comparing caches", 0, 1);
        Negotiation.Result equal = Negotiation.run(0, 1);
        tell("sync-equal", "equal caches: body of the one SYNC", equal.firstBody(), "B", atMost(40), 1);
        tell("sync-equal-wire", "equal caches: on the wire, both ways", (double) equal.bytes(), "B", NONE, 1);
        List<Negotiation.Result> hundred = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> Negotiation.run(100, seed))
                .toList();
        double bytes = mean(hundred, run -> run.bytes() / 100.0);
        tell("sync-difference", "100 of 6,000 differ: on the wire for each", bytes, "B", atMost(30), SEEDS);
        double once = 100 * mean(hundred, run -> run.roundTrips() == 1 ? 1 : 0);
        tell("sync-one-round-trip", "100 of 6,000 differ: known in one round trip", once, "%", atLeast(90), SEEDS);
        double seconds = Negotiation.run(DIFFERENCES, 1).seconds();
        tell("sync-thousand", "1,000 of 6,000 differ, 20 ms apart: simulated", seconds, "s", atMost(1.5), 1);
    }

    private static <T> double mean(List<T> runs, ToDoubleFunction<T> value) {
        return runs.stream().mapToDouble(value).average().orElse(Double.NaN);
    }

    private void relay() {
        progress.at("relaying", 0, 2);
        try (World own = meters.worlds().get();
                World others = meters.worlds().get();
                Neighbour relay = new Neighbour(own, unlimited(), /* indexed= */ true, /* counting= */ false);
                RelayLoad load = new RelayLoad(others, relay.local())) {
            LongSupplier cpuNs = () -> relay.look(meters.threadCpuNs()::getAsLong);
            RelayLoad.Rates cold = load.offer(FAST, Duration.ZERO, cpuNs);
            tell("relay-cold", "limits lifted, first 3 s: arrive a second", cold.arrived(), "", NONE, 1);
            RelayLoad.Rates warm = load.offer(FAST, Duration.ofSeconds(8), cpuNs);
            tell("relay-offered", "limits lifted: PUBLISH offered a second", warm.offered(), "", NONE, 1);
            tell("relay-arrived", "limits lifted: copies that arrive a second", warm.arrived(), "", NONE, 1);
            double perCpu = warm.arrived() / warm.cpu();
            tell("relay-per-cpu", "limits lifted: the same a second of its thread", perCpu, "", atLeast(3 * FAST), 1);
        }
        progress.at("relaying", 1, 2);
        SrpConfig.Limits usual = SrpConfig.DEFAULT.limits();
        // An indexed peer sends at four times its configured rate.
        SrpConfig limited = rates(usual.sendPerSecond() / 4, usual.sendPerSecondPerPeer(), usual.receivePerSecond());
        try (World world = meters.worlds().get();
                Neighbour relay = new Neighbour(world, limited, /* indexed= */ true, /* counting= */ false);
                RelayLoad load = new RelayLoad(world, relay.local())) {
            slowly("relay-at-", "usual limits", load);
            double peak = load.offer(USUAL, SHORTLY, () -> 0).arrived();
            double share = 100 * load.offer(4 * USUAL, SHORTLY, () -> 0).arrived() / peak;
            tell("relay-overload", "usual limits, four times too much: of the peak", share, "%", atLeast(90), 1);
        }
    }

    private void slowly(String name, String who, RelayLoad load) {
        for (int rate : SLOW) {
            double arrived = load.offer(rate, SHORTLY, () -> 0).arrived();
            tell(name + rate, who + ", " + Figure.number(rate) + " offered: arrive a second", arrived, "", NONE, 1);
        }
    }

    static SrpConfig unlimited() {
        return rates(4 * FAST, 4 * FAST, 4 * FAST);
    }

    private static SrpConfig rates(int out, int outToOne, int in) {
        SrpConfig.Limits usual = SrpConfig.DEFAULT.limits();
        return SrpConfig.DEFAULT.limits(new SrpConfig.Limits(
                usual.peers(),
                usual.cacheBytes(),
                usual.foreignClusterShare(),
                usual.senderShare(),
                usual.fragments(),
                usual.openCompositions(),
                usual.gateEntries(),
                usual.routeEntries(),
                usual.sendQueue(),
                out,
                outToOne,
                in,
                2 * in,
                usual.controlPerSecond(),
                usual.controlBurst(),
                usual.degree(),
                usual.degreeMax(),
                usual.pool(),
                usual.openers()));
    }

    /**
     * Synchronizes with a bootstrap node of any implementation, whose cache must be empty, and then puts it under load.
     */
    public void beside(Endpoint other) {
        progress.at("the other seed", 0, 1);
        try (World world = meters.worlds().get();
                RelayLoad load = new RelayLoad(world, other)) {
            RelayLoad.Compared compared = load.compare(DIFFERENCES);
            String what = "the other seed, 1,000 of 6,000 differ: ";
            tell("other-syncs", what + "SYNC, both ways", (double) compared.syncs(), "", atMost(1300), 1);
            tell("other-sync-seconds", what + "until equal", compared.seconds(), "s", atMost(60), 1);
            slowly("other-at-", "the other seed", load);
        }
    }

    private void open() {
        for (ClusterKeys keys : List.of(Town.SUBSCRIBERS, Town.SUBSCRIBERS.strict())) {
            String kind = keys.isStrict() ? "strict" : "ordinary";
            double first = 0;
            double best = 0;
            for (int round = 0; round < ROUNDS; round++) {
                progress.at("opening, " + kind, round, ROUNDS);
                best = Math.max(best, opened(keys, round));
                first = round == 0 ? best : first;
            }
            tell("open-" + kind + "-first", kind + " group: deliveries a CPU-second, first round", first, "", NONE, 1);
            tell("open-" + kind, kind + " group: the same, best round", best, "", atLeast(10_000), ROUNDS);
        }
        double most =
                IntStream.range(0, ROUNDS).mapToDouble(this::curvesAlone).max().orElseThrow();
        tell("open-curves", "ordinary group: its two agreements and one check alone", most, "", NONE, ROUNDS);
    }

    /**
     * Returns how many times per CPU second this machine performs the curve operations that the wire format requires to
     * read an ordinary message.
     */
    private double curvesAlone(int seed) {
        byte[] secret = Hashes.sha256(new byte[] {(byte) seed});
        byte[] point = X25519.publicKey(secret);
        byte[] author = Ed25519.publicKey(secret);
        byte[] message = new byte[RelayLoad.BODY_BYTES];
        byte[] signature = Ed25519.sign(secret, message);
        byte[] shared = new byte[X25519.KEY_BYTES];
        int done = 0;
        long before = meters.threadCpuNs().getAsLong();
        for (int i = 0; i < MESSAGES; i++) {
            boolean outer = X25519.agree(secret, point, shared);
            boolean inner = X25519.agree(secret, point, shared);
            done += outer && inner && Ed25519.verify(author, message, signature) ? 1 : 0;
        }
        return done * (double) Town.SECOND / (meters.threadCpuNs().getAsLong() - before);
    }

    /** Returns the signed messages per CPU second that one peer validates, caches, relays, decrypts and verifies. */
    private double opened(ClusterKeys keys, long seed) {
        Town town = new Town(seed, SrpConfig.DEFAULT);
        Resident author = town.resident(Identity.generate(town.random), SrpConfig.DEFAULT, NatKind.OPEN, null);
        List<byte[]> datagrams = new ArrayList<>();
        author.watcher = event -> {
            if (event instanceof SrpEvent.Stored stored) {
                datagrams.add(SrpCodec.encode(stored.packet()));
            }
        };
        author.group = keys;
        Resident reader = town.add(keys);
        town.run(5);
        for (int i = 0; i < MESSAGES; i++) {
            author.publish(Bytes.wrap(new byte[RelayLoad.BODY_BYTES]), 0);
        }
        town.seeds.forEach(Resident::kill);
        Endpoint from = new Endpoint(IpAddress.parse("198.18.0.1"), 9000);
        long before = meters.threadCpuNs().getAsLong();
        for (byte[] datagram : datagrams) {
            reader.give(new DatagramInput.Received<>(SrpMachine.MAIN, from, datagram));
            town.simulator.run(Duration.ofMillis(1));
        }
        return reader.delivered.size()
                * (double) Town.SECOND
                / (meters.threadCpuNs().getAsLong() - before);
    }

    private void memory() {
        progress.at("memory", 0, 2);
        try (World world = meters.worlds().get()) {
            String seed = world.peer(options -> options.indexed(true).listen("127.0.0.1:0"))
                    .localEndpoint()
                    .toString();
            long before = meters.liveHeapBytes().getAsLong();
            for (int i = 0; i < LIVE_PEERS; i++) {
                Peer peer = world.peer(options -> options.listen("127.0.0.1:0").bootstrap(seed));
                peer.cluster(Town.SUBSCRIBERS);
            }
            world.sleep(Duration.ofSeconds(12));
            double each = (meters.liveHeapBytes().getAsLong() - before) / 1000.0 / LIVE_PEERS;
            tell("memory-live", "heap of an idle peer on sockets", each, "kB", atMost(200), 1);
        }
        progress.at("memory", 1, 2);
        long before = meters.liveHeapBytes().getAsLong();
        Town town = new Town(1, SrpConfig.DEFAULT);
        town.populate(SIMULATED_PEERS);
        town.run(180);
        long after = meters.liveHeapBytes().getAsLong();
        // Using the network after the garbage collection keeps it reachable during the collection.
        double each = (after - before) / 1000.0 / town.residents.size();
        tell("memory-simulated", "heap of an idle simulated peer and its router", each, "kB", atMost(4), 1);
    }
}
