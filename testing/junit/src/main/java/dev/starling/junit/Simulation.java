package dev.starling.junit;

import dev.starling.core.Endpoint;
import dev.starling.internal.junit.threads.FreshStart;
import dev.starling.internal.junit.threads.ThreadScope;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.PeerException;
import dev.starling.seed.Seed;
import dev.starling.seed.SeedOptions;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingSupplier;

/**
 * One run of a {@link SimulationTest}. The test adds {@linkplain #node nodes} and {@linkplain #invariant(String, BooleanSupplier) invariants},
 * calls {@link #runWithFaults}, and then states with {@link #eventually(String, Duration, BooleanSupplier) eventually} how the application
 * must recover. An exception in any program, handler or task fails the run.
 *
 * <p>All durations are virtual time. Only {@code runWithFaults} and {@code eventually} block, and only the test method may call them. This
 * class is not thread-safe; use it only in the test method and in the simulation's tasks, of which exactly one runs at a time.
 */
public final class Simulation {
    private static final String SEED_HOST = "seed.test";
    private static final int LONG_RUN_EVERY = 16;
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_.-]+");
    private static final List<NatKind> NATS = List.of(
            NatKind.OPEN,
            NatKind.FULL,
            NatKind.PRC,
            NatKind.PRC,
            NatKind.PRC,
            NatKind.PRC_PRC,
            NatKind.SYM,
            NatKind.SYM);

    final RunLog log;
    final Checks checks = new Checks(this::isAnyTaskFrozen);
    /** The calls of {@code sometimes} that this run has executed. */
    final Set<String> conditionSites = new HashSet<>();

    final ScheduleInjector injector;
    final Optional<ThreadScope> threads;
    final List<LastingFaults.Tolerance> tolerances = new ArrayList<>();
    private final SimulatedWorld world;
    final RunSpec spec;
    private final Set<FaultKind> kinds;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private @Nullable Seed services;
    private String bootstrapAddress = "";
    private boolean faultsBegun;
    private boolean healed;
    private @Nullable StepList steps;
    private @Nullable Consumer<StepList> stepListener;

    Simulation(SimulatedWorld world, RunSpec spec, Set<FaultKind> kinds, RunLog log, boolean simulateThreads) {
        this.world = world;
        this.spec = spec;
        this.kinds = kinds;
        this.log = log;
        threads = simulateThreads
                ? Optional.of(new ThreadScope(log.scope, new ThreadedNodes(world, nodes)))
                : Optional.empty();
        injector = new ScheduleInjector(world, nodes, log, threads);
        threads.ifPresent(scope -> scope.switches().yieldTo(checks::isOverdue, checks::repeatOverdue));
    }

    /** Returns the world. The extension closes it. */
    public SimulatedWorld world() {
        return world;
    }

    /** Returns the number from which all randomness of this run derives. */
    public long seed() {
        return spec.seed();
    }

    /** Returns the time since the start. Unlike {@code World.elapsed()} and {@code World.clock()}, it is the same on all nodes. */
    public Duration now() {
        return log.now();
    }

    /** Adds a node that is public or behind a cone, double or symmetric NAT, depending on the seed. See {@link #node(String, NatKind, Node.Program)}. */
    public Node node(String name, Node.Program program) {
        return node(
                name,
                NATS.get(SimulatorAccess.simulator(world)
                        .random("nat of " + name, 0)
                        .nextInt(NATS.size())),
                program);
    }

    /**
     * Adds a node. Its program starts when virtual time next passes, so it can refer to nodes that the test adds later. Only nodes that
     * exist when {@link #runWithFaults} is called get faults.
     *
     * @throws IllegalArgumentException if the name is in use, or has characters other than letters, digits, '-', '_' and '.'
     */
    public Node node(String name, NatKind nat, Node.Program program) {
        seedNode();
        return add(name, nat, program);
    }

    /**
     * Like {@link #node(String, Node.Program)}, but each start loads the project's own classes again, so that their static fields belong to
     * that start alone. The program is a lambda expression that does not use the test's instance. It can share only objects of the JDK,
     * of Starling and of other libraries with the test.
     *
     * @param libraries packages from jars that are loaded again too, with those below them, such as {@code org.h2}
     * @throws IllegalArgumentException if the program is not such a lambda expression
     * @throws IllegalStateException if the test does not {@linkplain SimulationTest#simulateThreads simulate threads}
     */
    public Node nodeWithFreshClasses(String name, Node.FreshProgram program, String... libraries) {
        if (threads.isEmpty()) {
            throw new IllegalStateException("fresh classes need simulateThreads; do not turn that off");
        }
        Node node = node(name, new FreshStart(program, List.of(libraries))::run);
        node.kind = program.getClass();
        return node;
    }

    private Node add(String name, NatKind nat, Node.Program program) {
        if (!NAME.matcher(name).matches() || nodes.containsKey(name)) {
            throw new IllegalArgumentException("a node cannot have the name \"" + name
                    + "\"; use letters, digits, '-', '_' and '.', and none of " + nodes.keySet());
        }
        Node node = new Node(this, name, nat, program);
        nodes.put(name, node);
        node.start();
        return node;
    }

    /** Returns all nodes in order of creation, beginning with the seed node. */
    public List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    /** Returns the public node named {@code seed}, which runs a complete {@link Seed} and gets faults like any other. It starts on first use. */
    public Node seedNode() {
        Node node = nodes.get("seed");
        return node == null ? seedNode(options -> {}) : node;
    }

    /**
     * Starts the seed node with further options.
     *
     * @throws IllegalStateException if it has already started
     */
    public Node seedNode(Consumer<SeedOptions> options) {
        if (!nodes.isEmpty()) {
            throw new IllegalStateException(
                    "the seed node has already started; configure it before you add another node");
        }
        Node seedNode = add("seed", NatKind.OPEN, node -> {
            Seed started = Seed.start(world, all -> options.accept(all.identity(node.identity())));
            Endpoint address = started.endpoints().getFirst();
            world.dns().address(SEED_HOST, address.ip());
            bootstrapAddress = SEED_HOST + ":" + address.port();
            node.register(started.peer());
            services = started;
        });
        world.runUntil(() -> services != null, Duration.ofMinutes(1));
        return seedNode.excludeFaults(
                FaultKind.SLOW_DNS,
                FaultKind.SILENT_DNS,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR,
                FaultKind.UNORDERED_DISK,
                FaultKind.CRASH_DURING_WRITE);
    }

    /** Returns the services of the seed node's latest start. Their addresses never change. */
    public Seed seedServices() {
        seedNode();
        return Objects.requireNonNull(services);
    }

    /** Returns the seed node's address for {@code PeerOptions.bootstrap}. It has a host name, so that DNS faults take effect. */
    public String bootstrapAddress() {
        seedNode();
        return bootstrapAddress;
    }

    /** Adds a condition that must always be true. It is checked every 100 ms and at the end of the test, and must not block. */
    public void invariant(String name, BooleanSupplier condition) {
        checks.invariant(name, condition::getAsBoolean);
    }

    /** Like {@link #invariant(String, BooleanSupplier)}, with assertions whose message appears in the report. */
    public void invariant(String name, Executable assertions) {
        checks.invariant(name, passing(assertions));
    }

    /** Marks a situation that some seed must reach. The test fails if {@code reached} is true in no run. */
    public void sometimes(String name, boolean reached) {
        conditionSites.add(ConditionSites.caller());
        checks.mark(name, reached);
    }

    /** Like {@link #sometimes(String, boolean)}, with a condition that is checked together with the invariants. */
    public void sometimes(String name, BooleanSupplier condition) {
        conditionSites.add(ConditionSites.caller());
        checks.poll(name, condition);
    }

    /**
     * States that the application must recover although up to {@code count} of the given nodes stay down or cut off after
     * {@link #runWithFaults}. The search chooses them, and {@link Node#isAvailable} tells which they are.
     *
     * @throws IllegalArgumentException if the count is negative or exceeds the number of nodes, or a node is in an earlier call
     * @throws IllegalStateException if the faults have begun
     */
    public void tolerateLossOf(int count, Collection<Node> replicas) {
        List<Node> group = replicas.stream().distinct().toList();
        if (count < 0 || count > group.size()) {
            throw new IllegalArgumentException(
                    "cannot lose " + count + " of the nodes " + group + "; use a number from 0 to " + group.size());
        }
        if (tolerances.stream().anyMatch(earlier -> !Collections.disjoint(earlier.replicas(), group))) {
            throw new IllegalArgumentException(
                    "one of the nodes " + group + " is in an earlier call of tolerateLossOf; name each node only once");
        }
        if (faultsBegun) {
            throw new IllegalStateException("call tolerateLossOf before runWithFaults");
        }
        tolerances.add(new LastingFaults.Tolerance(count, group));
    }

    /** Adds a line that belongs to no node to the report and the page. It must be the same in each run of a seed. */
    public void log(String text) {
        log.line(null, text);
    }

    /**
     * Runs the simulation under this seed's schedule of faults. When this method returns, all nodes run and the network and the disks work.
     * Only clock skew, unordered disks, changed addresses and {@linkplain #tolerateLossOf tolerated losses} remain.
     *
     * @throws IllegalArgumentException if the period is shorter than a second
     * @throws IllegalStateException if it has been called before, or there are no nodes
     */
    public void runWithFaults(Duration period) {
        if (period.toSeconds() < 1) {
            throw new IllegalArgumentException("faults need a period of at least one second, not " + period);
        }
        if (faultsBegun || nodes.isEmpty()) {
            throw new IllegalStateException(
                    "call runWithFaults once, after adding the application's nodes with Simulation.node");
        }
        faultsBegun = true;
        injector.start(faultSource(period.toMillis()), period);
        world.run(period);
        healed = true;
        List<Node> lost =
                nodes.values().stream().filter(node -> !node.isAvailable()).toList();
        log(lost.isEmpty() ? "all faults have ended" : "all faults have ended, except the loss of " + lost);
    }

    /**
     * Like {@link #runWithFaults(Duration)}, but every 16th seed has the longer period. Choose one in which the application's leases,
     * records and caches expire or are renewed.
     */
    public void runWithFaults(Duration usual, Duration occasional) {
        runWithFaults(seed() % LONG_RUN_EVERY == 0 ? occasional : usual);
    }

    /** Makes this run list its steps instead of having faults. The listener gets the list when the period begins. */
    void listSteps(Consumer<StepList> listener) {
        stepListener = listener;
    }

    private FaultSource faultSource(long periodMs) {
        if (stepListener != null) {
            steps = new StepList(kinds, periodMs, SimulatorAccess.simulator(world)::steps);
            stepListener.accept(steps);
            return steps;
        }
        List<Fault> faults = spec.faults();
        return faults == null ? new FaultSearch(this, kinds, periodMs) : new FixedSchedule(faults);
    }

    /** Returns whether a task stands still at a fault point or a switch, where its state may be inconsistent or locked. */
    private boolean isAnyTaskFrozen() {
        return nodes.values().stream().anyMatch(node -> node.activity.isFrozen())
                || threads.filter(scope -> scope.switches().isAnySwitchedOut()).isPresent();
    }

    /**
     * Returns the kinds of the schedule's faults that have begun so far. With {@link SimulationTest#everyStep}, a test can use them to
     * state which faults the application may notice: a lost packet, for example, must not fail a call.
     */
    public Set<FaultKind> injectedFaults() {
        return injector.injectedKinds();
    }

    /** Returns whether {@link #runWithFaults} has finished. A workload usually stops then, so that the application can settle. */
    public boolean isHealed() {
        return healed;
    }

    /**
     * Runs the simulation until a condition is true, which is checked every 100 ms. The condition may block. If it throws an
     * {@link AssertionError} or a {@link PeerException}, it counts as false.
     *
     * @return the time that has passed
     * @throws AssertionError if the condition is still false after the timeout
     */
    public Duration eventually(String name, Duration timeout, BooleanSupplier condition) {
        return await(name, timeout, condition::getAsBoolean);
    }

    /** Like {@link #eventually(String, Duration, BooleanSupplier)}, with assertions whose last message appears in the report. */
    public Duration eventually(String name, Duration timeout, Executable assertions) {
        return await(name, timeout, passing(assertions));
    }

    private Duration await(String name, Duration timeout, ThrowingSupplier<Boolean> check) {
        String message = "\"" + name + "\" did not become true within " + Fault.seconds(timeout.toMillis());
        Duration began = now();
        while (true) {
            Violation violation = Checks.attemptOnce(message, check);
            if (steps != null) {
                steps.onEventually(violation != null);
            }
            Duration left = timeout.minus(now().minus(began));
            if (violation == null) {
                if (left.isNegative()) {
                    throw new Violation(message, null);
                }
                return now().minus(began);
            }
            Throwable cause = violation.getCause();
            if (cause instanceof Violation invariant) {
                throw invariant;
            }
            if (cause != null && !(cause instanceof AssertionError || cause instanceof PeerException)) {
                throw new Violation("the check of \"" + name + "\" failed", cause);
            }
            if (!left.isPositive()) {
                threads.ifPresent(scope -> scope.tasks().logWaits());
                throw violation;
            }
            world.run(Collections.min(List.of(left, Checks.INTERVAL)));
        }
    }

    /** Throws any failure that the test method has caught, and ends the checks before the test's teardown. */
    void endChecks() {
        world.runUntil(() -> true, Duration.ZERO);
        checks.finish();
    }

    /** Fails a test that would otherwise pass without any fault. */
    void requireFaults() {
        if (!faultsBegun
                && (!nodes.isEmpty() || (spec.faults() != null && !spec.faults().isEmpty()))) {
            throw new IllegalStateException(
                    "the test has ended without injecting faults; call Simulation.runWithFaults after adding the nodes");
        }
    }

    private static ThrowingSupplier<Boolean> passing(Executable assertions) {
        return () -> {
            assertions.execute();
            return true;
        };
    }

    /** The nodes of a run, as the agent's simulation of threads and files sees them. */
    private record ThreadedNodes(SimulatedWorld world, Map<String, Node> nodes) implements ThreadScope.Nodes {
        /** The time after which a service manager would start a process again. */
        private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

        @Override
        public @Nullable Path folder(String name) {
            Node node = nodes.get(name);
            return node == null ? null : node.folder();
        }

        @Override
        public void exit(String name, int status) {
            Node node = Objects.requireNonNull(nodes.get(name), "only a node of the simulation can exit");
            if (node.isRunning()) {
                node.log("exits with status " + status);
                node.kill(RESTART_DELAY);
            }
        }

        @Override
        public void fail(String message, @Nullable Throwable cause) {
            SimulatorAccess.simulator(world).at(SimulatorAccess.simulator(world).nowNs(), () -> {
                throw new Violation(message, cause);
            });
        }
    }
}
