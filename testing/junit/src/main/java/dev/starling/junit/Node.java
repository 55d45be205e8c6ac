package dev.starling.junit;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * A machine of a {@link Simulation} with the program that it runs. After a crash, the program starts again with the same identity and
 * disk. This class is not thread-safe; use it only in the test method and in the simulation's tasks.
 */
public final class Node {
    /** The {@code main} method of a node. */
    @FunctionalInterface
    public interface Program {
        /**
         * Runs in its own task at each start of the node, and may block. Its peers and tasks keep running after it returns.
         *
         * @throws Exception to fail the test
         */
        void run(Node node) throws Exception;
    }

    /** A program for {@link Simulation#nodeWithFreshClasses}. It is serializable only so that its lambda expression can be found again. */
    @FunctionalInterface
    public interface FreshProgram extends Program, Serializable {}

    /** The number of identities for each name. A small pool lets the simulator cache signatures across seeds. */
    private static final int IDENTITIES = 16;

    final Activity activity;
    /** The class of the program, by which replicas recognize each other. */
    Class<?> kind;

    private final Simulation simulation;
    private final SimulatedHost host;
    private final NatKind nat;
    private final Program program;
    private final Identity identity;
    private final RandomGenerator random;
    private final Set<FaultKind> excluded = EnumSet.noneOf(FaultKind.class);
    private final List<Runnable> cancellations = new ArrayList<>();
    private @Nullable Peer peer;
    private int starts;
    private Duration started = Duration.ZERO;
    private int reportedLosses;
    private int pendingRestarts;
    private boolean lost;

    Node(Simulation simulation, String name, NatKind nat, Program program) {
        this.simulation = simulation;
        this.nat = nat;
        this.program = program;
        kind = program.getClass();
        host = simulation.world().nextNat(nat).newHost(name);
        random = SimulatorAccess.simulator(simulation.world()).random("node " + name, 0);
        long number = (long) simulation.nodes().size() * IDENTITIES + simulation.seed() % IDENTITIES;
        identity = Identity.generate(new SplittableRandom(number));
        activity = new Activity(this, simulation.injector);
        if (nat == NatKind.OPEN) {
            excluded.addAll(List.of(FaultKind.NAT_REBOOT, FaultKind.ADDRESS_CHANGE));
        }
    }

    /** Returns the name in reports and replay codes. */
    public String name() {
        return host.name();
    }

    /** Returns the identity, which is the same after each start. */
    public Identity identity() {
        return identity;
    }

    /** Returns the peer id, which is known before the program has run. */
    public PeerId peerId() {
        return identity.peerId();
    }

    /** Returns the machine, on which a test can also cause faults of its own. */
    public SimulatedHost host() {
        return host;
    }

    /** Returns a folder on the {@linkplain SimulatedHost#folder simulated disk}, which outlives crashes. */
    public Path folder() {
        return host.folder();
    }

    /** Returns this node's own random generator. A schedule shrinks better if the nodes do not share one. */
    public RandomGenerator random() {
        return random;
    }

    /** Opens this node's peer with the default options. See {@link #openPeer(Consumer)}. */
    public Peer openPeer() {
        return openPeer(options -> {});
    }

    /**
     * Opens a peer with this node's identity, which bootstraps from the {@linkplain Simulation#seedNode seed node}.
     *
     * @throws IllegalStateException if the caller is not this node's program or one of its tasks
     */
    public Peer openPeer(Consumer<PeerOptions> options) {
        String bootstrap = simulation.bootstrapAddress();
        return register(simulation.world().peer(identity, all -> options.accept(all.bootstrap(bootstrap))));
    }

    /**
     * Makes a peer that the program has opened through {@code World} this node's {@link #peer}, and returns it.
     *
     * @throws IllegalStateException if the peer is on another machine
     */
    public Peer register(Peer opened) {
        if (!simulation.world().host(opened).equals(host)) {
            throw new IllegalStateException(
                    "the peer of " + this + " must be opened by that node's program, so that a restart opens it again");
        }
        peer = opened;
        simulation.log.peer(name(), opened);
        return opened;
    }

    /** Returns the peer, or empty while the node is down or has no open peer. */
    public Optional<Peer> peer() {
        return Optional.ofNullable(peer).filter(simulation.world()::contains);
    }

    /** Returns false between a crash or kill and the restart. */
    public boolean isRunning() {
        return pendingRestarts == 0;
    }

    /** Returns false once the schedule has {@linkplain Simulation#tolerateLossOf taken this node away} for the rest of the run. */
    public boolean isAvailable() {
        return !lost;
    }

    void lose() {
        lost = true;
    }

    boolean canSwitchTask() {
        return simulation.injector.switchLocation().isPresent();
    }

    /** Returns how often the program has begun to run. */
    public int starts() {
        return starts;
    }

    /** Adds a line to the report and the page of this run. It must be the same in each run of a seed. */
    public void log(String text) {
        simulation.injector.logged();
        simulation.log.line(name(), text);
    }

    /**
     * Declares that the application may end its work with this action at any moment from now on, such as by cancelling a call, resetting a
     * stream or draining its peer. A test of {@linkplain SimulationTest#everyStep every step} tries each such action after each step of
     * this node, in a new task that may block. Call this in the node's program, because a restart forgets the actions.
     */
    public void cancelWith(String name, Executable action) {
        cancellations.add(() -> {
            log("cancels with \"" + name + '"');
            try {
                action.execute();
            } catch (Throwable e) {
                throw new Violation("the cancellation \"" + name + "\" of " + this + " failed", e);
            }
        });
    }

    int cancellations() {
        return cancellations.size();
    }

    /** Starts the action with the given number, counted from 1. A replay that has diverged may name one that does not exist. */
    void cancel(long number) {
        if (number >= 1 && number <= cancellations.size()) {
            host.spawn("cancellation", cancellations.get((int) number - 1));
        } else {
            log("has no cancellation number " + number);
        }
    }

    /** Keeps all schedules but those of replay codes from injecting the given kinds of faults into this node, and returns this node. */
    public Node excludeFaults(FaultKind... kinds) {
        excluded.addAll(List.of(kinds));
        return this;
    }

    /** {@linkplain SimulatedHost#crash Cuts the power} now, and starts the program again after the given virtual time. Does not block. */
    public void crash(Duration downtime) {
        restartAfter(downtime);
        host.crash();
    }

    /** {@linkplain SimulatedHost#kill Kills the process} now, and starts the program again after the given virtual time. Does not block. */
    public void kill(Duration downtime) {
        restartAfter(downtime);
        host.kill();
    }

    void restartAfter(Duration downtime) {
        cancellations.clear();
        simulation.world().at(simulation.now().plus(downtime), () -> {
            if (--pendingRestarts == 0) {
                logRestart();
                start();
            }
        });
        pendingRestarts++;
    }

    private void logRestart() {
        log("restarts");
        List<String> changes = host.lostChanges();
        if (changes.size() > reportedLosses) {
            // The name of a temporary file can differ between runs, so this line is not part of the trace.
            simulation.log.applicationLine(
                    name(),
                    "the power cut has lost " + String.join(", ", changes.subList(reportedLosses, changes.size())),
                    /* problem= */ true);
            reportedLosses = changes.size();
        }
    }

    void start() {
        host.spawn(name(), () -> {
            starts++;
            started = simulation.now();
            SimHandler.listenToOwnProcess(activity);
            try {
                program.run(this);
            } catch (Exception | AssertionError e) {
                throw new Violation("the program of " + this + " failed", e);
            }
        });
    }

    /** Stops the node for good. */
    void stop() {
        pendingRestarts++;
        host.crash();
    }

    boolean canHave(FaultKind kind) {
        return !excluded.contains(kind);
    }

    /** Returns whether the program has begun in this instant. */
    boolean isStarting() {
        return started.equals(simulation.now());
    }

    boolean isSeed() {
        return equals(simulation.seedNode());
    }

    /** Returns whether both programs are the same class or the same lambda expression. */
    boolean isReplicaOf(Node other) {
        return kind.equals(other.kind);
    }

    NatKind nat() {
        return nat;
    }

    @Override
    public String toString() {
        return name();
    }
}
