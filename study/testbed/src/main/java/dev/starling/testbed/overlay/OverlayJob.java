package dev.starling.testbed.overlay;

import dev.starling.filesharing.transfer.Downloads;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.World;
import dev.starling.testbed.JobClock;
import dev.starling.testbed.Progress;
import dev.starling.testbed.overlay.OverlayRound.Change;
import dev.starling.testbed.overlay.OverlaySummary.Killing;
import dev.starling.testbed.run.Throttle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs N peers of an overlay in rounds, in which they publish or search while some are killed and others join. One
 * thread uses the job and drives the world, which the caller closes.
 *
 * <p>Call {@link #start} first, then {@link #round}, {@link #kill} and {@link #add} as needed, and finally
 * {@link #summary}.
 */
public final class OverlayJob implements AutoCloseable {
    private static final Duration STEP = Duration.ofMillis(20);
    private static final int AT_ONCE = 10;
    private static final int PEERS_LEFT_MIN = 2;
    /** Each repair of Plumtree's tree takes 0.6 s, and one message may need several in a row. */
    private static final int LATE_ROUNDS_MAX = 4;

    private final World world;
    private final JobClock clock;
    private OverlaySettings settings;
    private final Progress progress;
    private final Runnable checking;
    private final TrafficCounter traffic = new TrafficCounter();
    private final Downloads downloads = new Downloads(SyntheticFiles::compare);
    private RunningOverlay net;
    private final SplittableRandom faultRandom;

    /** Only grows, so that a view of its first elements is a snapshot which costs nothing. */
    private OverlayRound[] allRounds = new OverlayRound[16];

    private List<OverlayRound> rounds = List.of();
    private final List<Killing> killings = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final Set<Change> changes = EnumSet.noneOf(Change.class);

    private @Nullable Onlooker onlooker;
    private final Throttle painting = new Throttle();

    /**
     * Creates a job that has not started.
     *
     * @param checking is called periodically while the job waits; an exception from it ends the wait
     */
    public OverlayJob(World world, OverlaySettings settings, Progress progress, Runnable checking) {
        this.world = world;
        clock = new JobClock(world);
        this.settings = settings;
        this.progress = progress;
        this.checking = checking;
        faultRandom = new SplittableRandom(~settings.seed());
        net = net(world, settings, traffic, downloads);
    }

    private static RunningOverlay net(
            World world, OverlaySettings settings, TrafficCounter traffic, Downloads downloads) {
        return switch (settings.kind()) {
            case GOSSIP, PLUMTREE -> new SpreadOverlay(world, settings, traffic);
            case GOSSIPSUB -> new GossipsubOverlay(world, settings, traffic);
            case KADEMLIA -> new KademliaOverlay(world, settings, traffic);
            case GNUTELLA -> new GnutellaOverlay(world, settings, traffic, downloads);
            case NAPSTER -> new NapsterOverlay(world, settings, traffic, downloads);
        };
    }

    /** Restarts the same number of peers with another overlay. */
    private String switchTo(OverlayKind kind) {
        int peers = Math.max(OverlaySettings.PEERS_MIN, net.alive().size());
        net.close();
        settings = settings.of(kind, peers);
        net = net(world, settings, traffic, downloads);
        boolean started = start();
        changes.add(Change.RESTART);
        return happened(peers + " peers restart with " + kind + (started ? "" : ", and not all were linked in time"));
    }

    /**
     * Starts all peers. Returns false if they were not all linked and reached by a first message before the timeout.
     */
    public boolean start() {
        clock.start();
        for (int i = 0; i < settings.peers(); i++) {
            net.add();
            progress.at("starting", i + 1, settings.peers());
            checking.run();
            if (i % AT_ONCE == AT_ONCE - 1) {
                // Starting hundreds of peers at once would mostly measure their handshakes.
                await(settings.patience(), net::settled, net::linkEnds);
            }
        }
        boolean settled = await(settings.patience(), net::settled, net::linkEnds);
        return settled && warm();
    }

    /**
     * Runs uncounted warm-up rounds until one reaches all peers. They load classes, build Plumtree's tree and let pongs
     * settle. Several may be needed, because a message that is published while links still change can be lost.
     */
    private boolean warm() {
        JobClock.Deadline end = clock.deadline(settings.patience());
        while (!end.hasPassed()) {
            net.begin();
            if (await(settings.every().multipliedBy(2), () -> net.reach().whole())) {
                return true;
            }
        }
        return false;
    }

    private boolean await(Duration atMost, BooleanSupplier done) {
        return await(atMost, done, () -> 0);
    }

    /** Waits for a condition. The timeout starts again whenever the amount of finished work reaches a new maximum. */
    private boolean await(Duration atMost, BooleanSupplier done, LongSupplier progress) {
        JobClock.Deadline end = clock.deadline(atMost);
        while (!done.getAsBoolean()) {
            end.progress(progress.getAsLong());
            checking.run();
            paint(/* urgent= */ false);
            Duration left = end.left();
            if (!left.isPositive()) {
                return done.getAsBoolean();
            }
            world.sleep(left.compareTo(STEP) < 0 ? left : STEP);
        }
        return true;
    }

    /**
     * Publishes or searches, waits for the duration of a round, and returns the result. If the previous round was complete and nothing
     * has happened since, the round also waits a limited time for late deliveries, so that they do not count as lost.
     */
    public OverlayRound round() {
        boolean steady =
                events.isEmpty() && (rounds.isEmpty() || rounds.getLast().isWhole());
        return round(settings.every(), steady ? settings.every().multipliedBy(LATE_ROUNDS_MAX) : Duration.ZERO);
    }

    /** Runs a round that ends as soon as everything is reached, or at the timeout. */
    public OverlayRound roundUntilWhole() {
        return round(Duration.ZERO, settings.patience());
    }

    private OverlayRound round(Duration atLeast, Duration furtherUntilWhole) {
        net.count();
        TrafficCounter.Count before = traffic.count();
        double beganMs = world.elapsed().toNanos() / 1e6;
        net.begin();
        await(atLeast, () -> false);
        await(furtherUntilWhole, () -> net.reach().whole());
        net.count();
        RunningOverlay.Reach reach = net.reach();
        TrafficCounter.Count sent = traffic.count().minus(before);
        int alive = net.alive().size();
        OverlayRound round = new OverlayRound(
                rounds.size() + 1,
                world.elapsed().toNanos() / 1e6,
                String.join(", ", events),
                Set.copyOf(changes),
                alive,
                reach.wanted(),
                reach.possible(),
                reach.reached(),
                reach.hopsMax(),
                reach.latencyMsP50(),
                reach.latencyMsMax(),
                sent.messages(),
                sent.duplicates(),
                sent.bytes(),
                (double) net.linkEnds() / alive,
                downloads.inProgress(),
                downloads.done(),
                downloads.failed());
        events.clear();
        changes.clear();
        append(round);
        if (onlooker != null) {
            onlooker.roundEnded(beganMs, picture(), net.lookups());
        }
        return round;
    }

    private void append(OverlayRound round) {
        int count = rounds.size();
        allRounds = count < allRounds.length ? allRounds : Arrays.copyOf(allRounds, 2 * count);
        allRounds[count] = round;
        rounds = Collections.unmodifiableList(Arrays.asList(allRounds).subList(0, count + 1));
    }

    /**
     * Kills peers or the server as if their processes ended: the sockets close without a goodbye message.
     *
     * @return a description of what was killed
     * @throws IllegalArgumentException if there is no such victim, or too few peers would remain
     */
    public String kill(Victims victims) {
        String what = switch (victims) {
            case Victims.Server v -> {
                if (net.isServerDown()) {
                    throw new IllegalArgumentException(
                            "the server has already been killed; restart the overlay to get a new one");
                }
                net.killServer();
                yield "the server";
            }
            case Victims.Root v -> {
                int root = net.root();
                killAll(List.of(root));
                yield "the root, peer " + root;
            }
            case Victims.Share v -> {
                List<Integer> chosen = draw(v.share());
                killAll(chosen);
                yield chosen.size() + " of " + (net.alive().size() + chosen.size()) + " peers";
            }
            case Victims.One v -> {
                killAll(List.of(v.peer()));
                yield "peer " + v.peer();
            }
        };
        killings.add(new Killing(what, rounds.size() + 1));
        fault("killed " + what);
        return what;
    }

    /**
     * Executes a command.
     *
     * @return a description of its effect
     * @throws IllegalArgumentException if the command cannot be executed
     */
    public String obey(OverlayControl control) {
        return switch (control) {
            case OverlayControl.Kill(Victims victims) -> "killed " + kill(victims);
            case OverlayControl.Join(int count) -> {
                int first = add();
                int latest = first;
                for (int i = 1; i < count; i++) {
                    latest = add();
                }
                yield count == 1 ? "peer " + first + " joins" : "peers " + first + " to " + latest + " join";
            }
            case OverlayControl.Partition(List<List<Integer>> parts) -> {
                parts.forEach(this::requireAlive);
                net.partition(parts);
                yield fault("a partition");
            }
            case OverlayControl.Split(double share) -> {
                List<Integer> drawn = draw(share);
                net.partition(List.of(drawn));
                yield fault("a partition cuts off " + drawn.size() + " of "
                        + net.alive().size() + " peers");
            }
            case OverlayControl.Heal() -> {
                net.heal();
                yield happened("the partition has healed");
            }
            case OverlayControl.Hostile(int count) -> fault(net.hostile(count));
            case OverlayControl.Become(OverlayKind kind) -> switchTo(kind);
        };
    }

    private String fault(String what) {
        changes.add(Change.FAULT);
        return happened(what);
    }

    private String happened(String what) {
        events.add(what);
        return what;
    }

    private List<Integer> draw(double share) {
        List<Integer> all = new ArrayList<>(net.alive());
        int count = Math.max(1, (int) Math.round(share * all.size()));
        List<Integer> chosen = new ArrayList<>();
        while (chosen.size() < count && !all.isEmpty()) {
            chosen.add(all.remove(/* index */ faultRandom.nextInt(all.size())));
        }
        return chosen;
    }

    private void requireAlive(List<Integer> peers) {
        for (int peer : peers) {
            if (!net.alive().contains(peer)) {
                throw new IllegalArgumentException("there is no peer " + peer + " among the "
                        + net.alive().size() + " that are up; give the number of a running peer");
            }
        }
    }

    private void killAll(List<Integer> chosen) {
        requireAlive(chosen);
        if (net.alive().size() - chosen.size() < PEERS_LEFT_MIN) {
            throw new IllegalArgumentException("at least two peers must remain, and "
                    + net.alive().size() + " are running; kill fewer, or add peers with join");
        }
        chosen.forEach(net::kill);
    }

    /**
     * Starts one more peer, which joins by itself.
     *
     * @return the peer's number
     */
    public int add() {
        int number = net.add();
        events.add("peer " + number + " joined");
        return number;
    }

    /** Starts sending pictures to an observer, at most ten per second and using at most 5 % of the time. */
    public void show(Onlooker to) {
        onlooker = to;
    }

    void paint(boolean urgent) {
        Onlooker present = onlooker;
        if (present != null && (urgent || present.hasViewer())) {
            painting.run(urgent, () -> present.show(picture(), net.lookups()));
        }
    }

    /** Returns the number of the peer that has joined last. */
    int newestPeer() {
        return net.alive().last();
    }

    /** Returns the current picture. */
    OverlayPicture picture() {
        RunningOverlay.Scene scene = net.scene();
        return new OverlayPicture(
                world.name(),
                settings.kind(),
                world.elapsed().toNanos() / 1e6,
                scene.peers(),
                scene.links(),
                scene.walks(),
                scene.cut(),
                rounds);
    }

    /** Returns the results so far. */
    public OverlaySummary summary() {
        return new OverlaySummary(
                world.name(),
                settings.kind(),
                settings.peers(),
                net.alive().size(),
                rounds,
                List.copyOf(killings),
                downloads.done(),
                downloads.failed(),
                net.isServerDown(),
                clock.overload());
    }

    @Override
    public void close() {
        clock.close();
        net.close();
    }
}
