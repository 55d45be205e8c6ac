package dev.starling.testbed;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.simulator.SimulatorAccess;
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
 * <p>Two bootstrap nodes and the peers start, connect for {@link Settings#warmUp()}, and are measured while idle for a
 * minute. Then subscribers publish one message per second. The run ends {@link Settings#duration()} after the first
 * message.
 */
public final class SrpExperiment {
    /** The idle measurement period, which covers two heartbeats. */
    private static final Duration IDLE = Duration.ofSeconds(60);

    private static final Duration EARLY = Duration.ofMillis(2500);
    private static final String APP = "experiment";

    /**
     * The settings of a run.
     *
     * @param peers the number of peers, excluding the two bootstrap nodes
     * @param natHard the fraction of peers behind symmetric NATs
     * @param subscribers the fraction of peers that subscribe to the group
     * @param loss the datagram loss rate
     * @param churnPerMin the fraction of peers that are replaced per minute
     * @param fanout the number of random peers to which a packet is relayed
     * @param extras whether a packet is also relayed to an indexed peer and a group member, as in the reference
     *     implementation
     * @param antiEntropy whether neighbours compare caches periodically
     * @param firstSync whether caches are compared on first contact
     * @param gaps whether packets known to be missing are requested
     * @param messages the number of messages published
     * @param peersPerHome the number of peers behind each NAT router
     * @param homesPerNetwork the number of routers in each /24
     */
    public record Settings(
            int peers,
            double natHard,
            double subscribers,
            double loss,
            Duration latencyMin,
            Duration latencyMax,
            double churnPerMin,
            int fanout,
            boolean extras,
            boolean antiEntropy,
            boolean firstSync,
            boolean gaps,
            int messages,
            Duration warmUp,
            Duration duration,
            int peersPerHome,
            int homesPerNetwork) {
        /** Creates settings in which each peer has its own router and each router its own /24. */
        public Settings(
                int peers,
                double natHard,
                double subscribers,
                double loss,
                Duration latencyMin,
                Duration latencyMax,
                double churnPerMin,
                int fanout,
                boolean extras,
                boolean antiEntropy,
                boolean firstSync,
                boolean gaps,
                int messages,
                Duration warmUp,
                Duration duration) {
            this(
                    peers,
                    natHard,
                    subscribers,
                    loss,
                    latencyMin,
                    latencyMax,
                    churnPerMin,
                    fanout,
                    extras,
                    antiEntropy,
                    firstSync,
                    gaps,
                    messages,
                    warmUp,
                    duration,
                    1,
                    1);
        }

        public Settings {
            range("peers", peers, 2, 100_000);
            share("nat-hard", natHard);
            share("subscribers", subscribers);
            share("loss", loss);
            range("fanout", fanout, 0, 64);
            range("messages", messages, 1, 10_000);
            range("peers-per-home", peersPerHome, 1, 10_000);
            range("homes-per-network", homesPerNetwork, 1, 254);
            if (!(churnPerMin >= 0 && churnPerMin <= 1000)) {
                throw new IllegalArgumentException("--churn-per-min must be from 0 to 1000, not " + churnPerMin);
            }
            if (Math.round(peers * subscribers) < 2) {
                throw new IllegalArgumentException("--subscribers " + subscribers + " of " + peers
                        + " peers gives fewer than two subscribers; raise --subscribers or --peers");
            }
            if (duration.compareTo(EARLY) < 0) {
                throw new IllegalArgumentException(
                        "--duration must be at least 2500 ms, not " + duration.toMillis() + " ms");
            }
        }

        private static void range(String name, int value, int min, int max) {
            if (value < min || value > max) {
                throw new IllegalArgumentException(
                        "--" + name + " must be from " + min + " to " + max + ", not " + value);
            }
        }

        private static void share(String name, double value) {
            if (!(value >= 0 && value <= 1)) {
                throw new IllegalArgumentException("--" + name + " must be a fraction from 0 to 1, not " + value);
            }
        }
    }

    /**
     * The results of a run.
     *
     * @param coverageAt2500ms the mean fraction of subscribers that had a message 2.5 s after its publication
     * @param coverage the same fraction at the end of the run
     * @param lastDeliveryMs the longest time from a publication to a first delivery
     * @param datagramsPerNodePerMessage the PUBLISH datagrams sent per peer and message
     * @param idleDatagramsPerNodePerSec the datagrams sent per peer and second while idle
     * @param events the number of simulation events
     * @param traceHash a hash that is equal for equal settings and seed
     */
    public record Run(
            long seed,
            double coverageAt2500ms,
            double coverage,
            double lastDeliveryMs,
            double datagramsPerNodePerMessage,
            double idleDatagramsPerNodePerSec,
            long events,
            String traceHash,
            double cpuSeconds) {}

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

    private final Settings settings;
    private final SimulatedWorld world;
    private final RandomGenerator roles;
    private final RandomGenerator churn;
    private final List<Peer> seeds = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final List<Member> all = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();
    private long publishesOfGone;

    private SrpExperiment(Settings settings, SimulatedWorld world) {
        this.settings = settings;
        this.world = world;
        roles = SimulatorAccess.simulator(world).random("roles", 0);
        churn = SimulatorAccess.simulator(world).random("churn", 0);
    }

    /** Executes one run, which takes about one CPU second for 128 peers. */
    public static Run run(Settings settings, long seed) {
        Duration before = cpu();
        try (SimulatedWorld world = SimulatedWorld.seeded(seed)
                .latency(settings.latencyMin(), settings.latencyMax())
                .loss(settings.loss())
                .nat(NatProfile.withSymmetricFraction(settings.natHard()))) {
            return new SrpExperiment(settings, world).measure(seed, before);
        }
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private Run measure(long seed, Duration before) {
        for (int i = 0; i < 2; i++) {
            seeds.add(
                    world.peer(options -> seeded(options.srpBootstrapNode(true).listen("0.0.0.0:9000"))));
        }
        world.sitesPerSubnet(settings.homesPerNetwork()).peersPerHome(settings.peersPerHome());
        int subscribers = (int) Math.round(settings.peers() * settings.subscribers());
        for (int i = 0; i < settings.peers(); i++) {
            start(i < subscribers);
        }
        world.run(settings.warmUp());
        long idleBefore = SimulatorAccess.simulator(world).sent();
        world.run(IDLE);
        double idle =
                (SimulatorAccess.simulator(world).sent() - idleBefore) / (double) settings.peers() / IDLE.toSeconds();
        long publishesBefore = publishes();
        publishAll();
        double perMessage = (publishes() - publishesBefore) / (double) settings.peers() / settings.messages();
        return new Run(
                seed,
                coverage(EARLY.toNanos()),
                coverage(Long.MAX_VALUE),
                lastDeliveryMs(),
                perMessage,
                idle,
                SimulatorAccess.simulator(world).trace().events(),
                world.traceHash(),
                cpu().minus(before).toMillis() / 1000.0);
    }

    private PeerOptions seeded(PeerOptions options) {
        seeds.forEach(seed -> options.bootstrap(seed.srpEndpoint().toString()));
        return options.srp(this::mechanisms);
    }

    private SrpConfig mechanisms(SrpConfig config) {
        SrpConfig.Relay relay = config.relay().fanout(settings.fanout());
        SrpConfig.Repair repair = config.repair();
        return config.relay(settings.extras() ? relay : relay.plain())
                .repair(repair.firstContactSync(settings.firstSync())
                        .antiEntropy(settings.antiEntropy())
                        .gaps(settings.gaps()));
    }

    private void start(boolean subscriber) {
        Peer peer = world.peer(options -> seeded(options.listen("0.0.0.0:0")));
        // Non-subscribers relay in the same cluster, but cannot read the group.
        PeerGroup cluster = subscriber
                ? peer.joinGroup(GroupKeys.reference(APP, "subscribers"))
                : peer.joinGroup(GroupKeys.reference(APP, "others"));
        Member member = new Member(peer, cluster, subscriber, world.elapsed().toNanos());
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
        long end = begin + settings.duration().toNanos();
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
                nextPublish = sent.size() < settings.messages() ? nextPublish + 1_000_000_000L : Long.MAX_VALUE;
            } else {
                replaceOne();
                nextChurn = afterChurn(next);
            }
        }
    }

    private long afterChurn(long nowNs) {
        double perSecond = settings.churnPerMin() * settings.peers() / 60;
        return perSecond == 0 ? Long.MAX_VALUE : nowNs + (long) (-Math.log1p(-churn.nextDouble()) / perSecond * 1e9);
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
