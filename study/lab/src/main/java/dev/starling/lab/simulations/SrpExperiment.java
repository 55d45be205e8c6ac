package dev.starling.lab.simulations;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.lab.experiment.Costs;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Latency;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Summary;
import dev.starling.lab.experiment.Syntax;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import dev.starling.sim.NatProfile;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Measures the coverage and latency of SRP broadcasts in the simulator, to test the protocol's original claim
 * (docs/protocol/srp.md §15). Each mechanism can be switched off.
 *
 * <p>Two bootstrap nodes and the peers start, connect during the warm-up, and are measured while idle for a minute. Then
 * subscribers publish one message per second. The outcome contains:
 *
 * <ul>
 *   <li>{@code coverageAt2500ms}, {@code coverage}: the mean fraction of the continuously online subscribers that had a message
 *       2.5 s after its publication, and at the end;
 *   <li>{@code lastDeliveryMs}: the longest time from a publication to a first delivery;
 *   <li>{@code datagramsPerNodePerMessage}: the PUBLISH datagrams sent per peer and message; {@code idleDatagramsPerNodePerSec}:
 *       the datagrams of all types sent per peer and second while idle.
 * </ul>
 */
public final class SrpExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure Stream Relay Protocol message delivery among peers behind NATs.",
            """
            Measures coverage and latency, with two bootstrap nodes in addition to the peers. Mechanisms can be disabled one \
            by one. --anti-entropy off also disables the sync on first contact and the requests for gaps, unless \
            --first-sync or --gaps enable them.
            """,
            List.of(
                    "--peers 128 --runs 5 --nat-hard 0.3 --subscribers 0.5 --loss 0.01",
                    "--fanout 3 --anti-entropy off --json"),
            """
            coverageAt2500ms = Share delivered within 2.5 s
            coverage = Share delivered at the end
            lastDeliveryMs = Longest time to a delivery, ms
            datagramsPerNodePerMessage = PUBLISH datagrams per peer and message
            idleDatagramsPerNodePerSec = Datagrams per idle peer and second
            events = Simulator events
            cpuSeconds = CPU time, s
            """);

    /** The idle measurement period, which covers two heartbeats. */
    private static final Duration IDLE = Duration.ofSeconds(60);

    private static final Duration EARLY = Duration.ofMillis(2500);
    private static final String APP = "experiment";

    private final int peers = parameters.peers(128, 2, 100_000);
    private final double natHard = parameters
            .share("--nat-hard", 0.3)
            .help("Fraction of the peers behind symmetric NATs, which make hole punching hard.");
    private final int peersPerHome = parameters
            .integer("--peers-per-home", 1)
            .between(1, 10_000)
            .help("Number of peers behind each router, as in an office.");
    private final int homesPerNetwork = parameters
            .integer("--homes-per-network", 1)
            .between(1, 254)
            .help("Number of routers whose public addresses share a /24 network.");
    private final double subscribers = parameters
            .share("--subscribers", 0.5)
            .help("Fraction of the peers that subscribe to the group; the others only forward.");
    private final double loss = parameters.loss(0.01, 1);
    private final Latency latency = parameters.latency();
    private final double churnPerMin = parameters
            .number("--churn-per-min", 0)
            .between(0, 1000)
            .help("Fraction of the peers that leave and are replaced by new ones per minute.");
    private final int fanout = parameters
            .integer("--fanout", 3)
            .between(0, 64)
            .help("Number of random neighbours that a packet is forwarded to.");
    private final int messages = parameters
            .integer("--messages", 10)
            .between(1, 10_000)
            .help("Number of messages, published one per second.");
    private final boolean extras = parameters
            .onOff("--extras", false)
            .help("Whether a peer also forwards each packet to one bootstrap node and one group member, as the"
                    + " protocol's original implementation does.");
    private final boolean antiEntropy = parameters
            .onOff("--anti-entropy", true)
            .help("Periodically compare packet caches with random neighbours, and exchange missing packets.");
    private final boolean firstSync = parameters
            .onOff("--first-sync", antiEntropy)
            .defaultMeans("the value of --anti-entropy")
            .help("Exchange missing packets when two peers first meet.");
    private final boolean gaps = parameters
            .onOff("--gaps", antiEntropy)
            .defaultMeans("the value of --anti-entropy")
            .help("Request a missed packet as soon as a later packet refers to it.");
    private final Duration warmUp = parameters
            .duration("--warm-up", "20s")
            .help("Simulated time for the peers to connect before any measurement begins.");
    private final Duration duration = parameters
            .duration("--duration", "30s")
            .atLeast(EARLY.toMillis() / 1000.0)
            .help("Simulated time from the first message to the end.");

    public SrpExperiment(Parameters parameters) {
        super(parameters, ABOUT);
        require(
                Math.round(peers * subscribers) >= 2,
                "--subscribers " + Syntax.text(subscribers) + " of " + peers
                        + " peers gives fewer than two subscribers; raise --subscribers or --peers");
    }

    @Override
    public int defaultRuns() {
        return 5;
    }

    @Override
    public Map<String, Double> totals(Summary summary) {
        return Map.of(
                "coverageMin",
                summary.of("coverage").min(),
                "lastDeliveryMsMax",
                summary.of("lastDeliveryMs").max());
    }

    @Override
    public Outcome run(long seed) {
        Costs costs = new Costs();
        try (SimulatedWorld world = SimulatedWorld.seeded(seed)
                .latency(latency.min(), latency.max())
                .loss(loss)
                .nat(NatProfile.withSymmetricFraction(natHard))) {
            return new Run(world).measure(seed).withTrace(world).withCpu(costs);
        }
    }

    /** A peer of the run. */
    private static final class Member {
        final Peer peer;
        final PeerGroup cluster;
        final boolean subscriber;
        final long bornNs;
        long goneNs = Long.MAX_VALUE;
        final Map<Bytes, Long> received = new HashMap<>();

        Member(Peer peer, PeerGroup cluster, boolean subscriber, long bornNs) {
            this.peer = peer;
            this.cluster = cluster;
            this.subscriber = subscriber;
            this.bornNs = bornNs;
        }
    }

    private record Sent(Bytes id, Member by, long atNs) {}

    private final class Run {
        private final SimulatedWorld world;
        private final RandomGenerator roles;
        private final RandomGenerator churn;
        private final List<Peer> seeds = new ArrayList<>();
        private final List<Member> members = new ArrayList<>();
        private final List<Member> all = new ArrayList<>();
        private final List<Sent> sent = new ArrayList<>();
        private long publishesOfGone;

        Run(SimulatedWorld world) {
            this.world = world;
            roles = SimulatorAccess.simulator(world).random("roles", 0);
            churn = SimulatorAccess.simulator(world).random("churn", 0);
        }

        Outcome measure(long seed) {
            for (int i = 0; i < 2; i++) {
                seeds.add(world.peer(
                        options -> seeded(options.srpBootstrapNode(true).listen("0.0.0.0:9000"))));
            }
            world.sitesPerSubnet(homesPerNetwork).peersPerHome(peersPerHome);
            int subscribing = (int) Math.round(peers * subscribers);
            for (int i = 0; i < peers; i++) {
                start(i < subscribing);
            }
            world.run(warmUp);
            long idleBefore = SimulatorAccess.simulator(world).sent();
            world.run(IDLE);
            double idle = (SimulatorAccess.simulator(world).sent() - idleBefore) / (double) peers / IDLE.toSeconds();
            long publishesBefore = publishes();
            publishAll();
            double perMessage = (publishes() - publishesBefore) / (double) peers / messages;
            return new Outcome(seed)
                    .with("coverageAt2500ms", coverage(EARLY.toNanos()))
                    .with("coverage", coverage(Long.MAX_VALUE))
                    .with("lastDeliveryMs", lastDeliveryMs())
                    .with("datagramsPerNodePerMessage", perMessage)
                    .with("idleDatagramsPerNodePerSec", idle);
        }

        private PeerOptions seeded(PeerOptions options) {
            seeds.forEach(seed -> options.bootstrap(seed.srpEndpoint().toString()));
            return options.srp(this::mechanisms);
        }

        private SrpConfig mechanisms(SrpConfig config) {
            SrpConfig.Relay relay = config.relay().fanout(fanout);
            SrpConfig.Repair repair = config.repair();
            return config.relay(extras ? relay : relay.plain())
                    .repair(repair.firstContactSync(firstSync)
                            .antiEntropy(antiEntropy)
                            .gaps(gaps));
        }

        private void start(boolean subscriber) {
            Peer peer = world.peer(options -> seeded(options.listen("0.0.0.0:0")));
            // Non-subscribers relay in the same cluster, but cannot read the group.
            PeerGroup cluster = subscriber
                    ? peer.joinGroup(GroupKeys.reference(APP, "subscribers"))
                    : peer.joinGroup(GroupKeys.reference(APP, "others"));
            Member member =
                    new Member(peer, cluster, subscriber, world.elapsed().toNanos());
            if (subscriber) {
                cluster.subscribe(message -> member.received.putIfAbsent(
                        message.packetId(), world.elapsed().toNanos()));
            }
            members.add(member);
            all.add(member);
        }

        /** Publishes one message per second and applies churn. */
        private void publishAll() {
            long begin = world.elapsed().toNanos();
            long end = begin + duration.toNanos();
            long nextPublish = begin;
            long nextChurn = afterChurn(begin);
            while (true) {
                long next = Math.min(Math.min(nextPublish, nextChurn), end);
                world.run(Duration.ofNanos(next - world.elapsed().toNanos()));
                if (next == end) {
                    return;
                }
                if (next == nextPublish) {
                    publish();
                    nextPublish = sent.size() < messages ? nextPublish + 1_000_000_000L : Long.MAX_VALUE;
                } else {
                    replaceOne();
                    nextChurn = afterChurn(next);
                }
            }
        }

        private long afterChurn(long nowNs) {
            double perSecond = churnPerMin * peers / 60;
            return perSecond == 0
                    ? Long.MAX_VALUE
                    : nowNs + (long) (-Math.log1p(-churn.nextDouble()) / perSecond * 1e9);
        }

        private void publish() {
            List<Member> candidates =
                    members.stream().filter(member -> member.subscriber).toList();
            Member by = candidates.get(roles.nextInt(candidates.size()));
            Bytes id = by.cluster
                    .publish("message " + sent.size())
                    .stored()
                    .await(Duration.ofSeconds(1))
                    .orElseThrow();
            sent.add(new Sent(id, by, world.elapsed().toNanos()));
        }

        private void replaceOne() {
            Member gone = members.remove(churn.nextInt(members.size()));
            gone.goneNs = world.elapsed().toNanos();
            publishesOfGone += publishesOf(gone.peer);
            world.crash(gone.peer);
            start(gone.subscriber);
        }

        private long publishes() {
            long count = publishesOfGone;
            for (Member member : members) {
                count += publishesOf(member.peer);
            }
            for (Peer seed : seeds) {
                count += publishesOf(seed);
            }
            return count;
        }

        private static long publishesOf(Peer peer) {
            return peer.status().counters().getOrDefault("srp.out.publish", 0L);
        }

        /**
         * Returns the mean, over all messages, of the fraction of continuously online subscribers that received the message
         * in time.
         */
        private double coverage(long withinNs) {
            long now = world.elapsed().toNanos();
            double sum = 0;
            int counted = 0;
            for (Sent message : sent) {
                long until = withinNs == Long.MAX_VALUE ? now : message.atNs + withinNs;
                int there = 0;
                int have = 0;
                for (Member member : all) {
                    if (!member.subscriber
                            || member == message.by
                            || member.bornNs > message.atNs
                            || member.goneNs < Math.min(until, now)) {
                        continue;
                    }
                    there++;
                    Long at = member.received.get(message.id);
                    if (at != null && at <= until) {
                        have++;
                    }
                }
                if (there > 0) {
                    sum += have / (double) there;
                    counted++;
                }
            }
            return counted == 0 ? Double.NaN : sum / counted;
        }

        private double lastDeliveryMs() {
            long last = 0;
            for (Sent message : sent) {
                for (Member member : all) {
                    Long at = member.received.get(message.id);
                    if (at != null && member != message.by && member.bornNs <= message.atNs) {
                        last = Math.max(last, at - message.atNs);
                    }
                }
            }
            return last / 1e6;
        }
    }
}
