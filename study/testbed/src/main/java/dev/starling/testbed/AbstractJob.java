package dev.starling.testbed;

import dev.starling.peer.World;
import dev.starling.testbed.MainJob.Settings;
import dev.starling.testbed.observe.Deliveries;
import dev.starling.testbed.observe.Watch;
import dev.starling.testbed.trace.TraceStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The part of {@link MainJob} that is the same for all transports. */
abstract sealed class AbstractJob<M extends JobMember> implements MainJob permits SrpJob, StreamJob {
    static final Duration PING_TIMEOUT = Duration.ofSeconds(5);
    /** The interval at which a job checks a condition that it waits for. */
    static final Duration STEP = Duration.ofMillis(50);

    final World world;
    final JobClock clock;
    final Settings settings;
    final Progress progress;
    final SplittableRandom random;
    final Map<Integer, M> members = new ConcurrentSkipListMap<>();
    final JobNetwork net;
    final JobTraces traces;
    final JobStats counts;
    private final Deliveries deliveries = new Deliveries();
    final LinkPlan plan = new LinkPlan();
    volatile boolean snapshots;
    final AtomicInteger nextNumber = new AtomicInteger();
    private final int channelsMax;

    AbstractJob(World world, Settings settings, Progress progress, JobTraces traces, Watch watch, int channelsMax) {
        this.world = world;
        this.settings = settings;
        this.progress = progress;
        this.traces = traces;
        this.channelsMax = channelsMax;
        clock = new JobClock(world);
        counts = new JobStats(traces, clock, deliveries);
        net = new JobNetwork(world, watch, deliveries);
        random = new SplittableRandom(settings.seed());
    }

    /** Establishes the planned links that are missing, and reopens their bank channels. */
    abstract void restoreLinks();

    /** Closes the connections or channels between two members whose link has just been cut. */
    abstract void sever(M one, M other);

    /** Chooses the neighbours of a peer that joins a running job. */
    List<Integer> randomNeighbours() {
        List<Integer> numbers = new ArrayList<>(members.keySet());
        List<Integer> neighbours = new ArrayList<>();
        while (!numbers.isEmpty() && neighbours.size() < 7) {
            neighbours.add(numbers.remove(/* index */ draw(numbers.size())));
        }
        return neighbours;
    }

    Set<Topology.Edge> wanted(Topology topology) {
        List<Integer> numbers = numbers();
        TreeSet<Topology.Edge> wanted = new TreeSet<>();
        for (Topology.Edge edge : edges(topology, numbers.size())) {
            wanted.add(Topology.Edge.of(numbers.get(edge.low()), numbers.get(edge.high())));
        }
        return wanted;
    }

    /** Draws a random number. It is synchronized because commands can run concurrently. */
    synchronized int draw(int bound) {
        return random.nextInt(bound);
    }

    synchronized List<Topology.Edge> edges(Topology topology, int peers) {
        return topology.edges(peers, random);
    }

    @Override
    public void pingAround() {
        List<Integer> numbers = List.copyOf(members.keySet());
        int first = numbers.getFirst();
        ping(first, numbers.get(1 + draw(numbers.size() - 1)));
        int pings = Math.min(MainJob.ROUND_MAX, numbers.size());
        AtomicInteger done = new AtomicInteger();
        new ParallelRunner(world).run(pings, PING_TIMEOUT, i -> {
            int from = (int) ((long) i * numbers.size() / pings);
            ping(numbers.get(from), numbers.get((from + 1) % numbers.size()));
            progress.at("pinging", done.incrementAndGet(), pings);
        });
    }

    M member(int number) {
        M member = members.get(number);
        if (member == null) {
            throw JobErrors.noPeer(number, members.keySet());
        }
        return member;
    }

    @Override
    public int publish(int from, String text) {
        return deliver(from, text).received();
    }

    /** Waits until all running recipients have received an item, or no further one has within the timeout. */
    Delivery awaitDelivery(String item) {
        JobClock.Deadline deadline = clock.deadline(settings.patience());
        while (true) {
            Deliveries.Spread now = deliveries.spread(item).orElseThrow();
            progress.at("delivering", now.received(), now.of());
            deadline.progress(now.received());
            if (now.received() == now.of() || deadline.hasPassed()) {
                return new Delivery(now.received(), now.of());
            }
            world.sleep(STEP);
        }
    }

    @Override
    public Deliveries deliveries() {
        return deliveries;
    }

    @Override
    public Optional<SnapshotResult> snapshot(int initiator) {
        BankPeer bank = member(initiator).bank;
        if (!snapshots) {
            return Optional.empty();
        }
        return counts.snapshot(members.size(), () -> {
            clock.afterOverload(this::restoreLinks);
            return clock.await(bank.take(), settings.patience()).map(report -> SnapshotResult.of(report, banks()));
        });
    }

    List<BankPeer> banks() {
        return members.values().stream().map(member -> member.bank).toList();
    }

    @Override
    public Optional<String> whyNoSnapshot() {
        return snapshots ? Optional.empty() : Optional.of(JobErrors.noSnapshot(settings, channelsMax));
    }

    @Override
    public List<String> cuts() {
        return net.cuts().describe();
    }

    @Override
    public List<Integer> numbers() {
        return List.copyOf(members.keySet());
    }

    @Override
    public SortedMap<String, Long> counters(int number) {
        return member(number).peer.status().counters();
    }

    @Override
    public TraceStore traces() {
        return traces.store();
    }

    @Override
    public List<String> problems(MainJob.Summary summary) {
        return counts.problems(summary);
    }

    @Override
    public void kill(int number) {
        M member = member(number);
        members.remove(number);
        plan.left(number);
        deliveries.left(number);
        member.close();
        net.left(number);
    }

    @Override
    public void cut(int one, int other) {
        M first = member(one);
        M second = member(other);
        net.cuts().cut(one, other);
        sever(first, second);
    }

    @Override
    public void partition(List<List<Integer>> parts) {
        parts.forEach(part -> part.forEach(this::member));
        net.cuts().partition(parts);
        for (Topology.Edge edge : picture().links()) {
            if (!net.cuts().passes(edge.low(), edge.high())) {
                sever(member(edge.low()), member(edge.high()));
            }
        }
    }
}
