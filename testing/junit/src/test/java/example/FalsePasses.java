package example;

import static java.time.Duration.ofSeconds;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Tests with a bug or without a check, which must not pass with default settings. {@code ThreadsTest} reads their reports. */
class FalsePasses {
    private static final Duration PERIOD = ofSeconds(10);

    private final Lock lock = new ReentrantLock();
    private int balance;

    @SimulationTest
    void assertion_on_a_thread(Simulation simulation) {
        simulation.node(
                "shop",
                node -> new Thread(() -> {
                            throw new AssertionError("the balance is negative");
                        })
                        .start());
        simulation.runWithFaults(PERIOD);
    }

    @SimulationTest
    void real_file(Simulation simulation) {
        simulation.node("shop", node -> Files.readString(Path.of("pom.xml")));
        simulation.runWithFaults(PERIOD);
    }

    @SimulationTest
    void condition_never_reached(Simulation simulation) {
        simulation.node("shop", node -> {});
        simulation.sometimes("a backup takes over", () -> false);
        simulation.runWithFaults(PERIOD);
    }

    @SimulationTest(faults = FaultKind.DISK_FULL)
    void fault_without_effect(Simulation simulation) {
        simulation.node("shop", node -> {});
        simulation.runWithFaults(PERIOD);
    }

    private synchronized void bookUnderMonitor(int round) throws InterruptedException {
        Thread.sleep(1_033);
        balance = round == 3 ? -1 : 0;
    }

    private synchronized boolean balancesUnderMonitor() {
        return balance == 0;
    }

    private void bookUnderLock(int result, long durationMs) throws InterruptedException {
        lock.lock();
        try {
            balance = -1;
            Thread.sleep(durationMs);
            balance = result;
        } finally {
            lock.unlock();
        }
    }

    private boolean balancesUnderLock() {
        lock.lock();
        try {
            return balance == 0;
        } finally {
            lock.unlock();
        }
    }

    /** Runs a worker that no fault hits, beside a node that gets the faults. */
    private static void run(Simulation simulation, Node.Program worker) {
        simulation.node("shop", worker).excludeFaults(FaultKind.values());
        simulation.world().run(PERIOD);
        simulation.runWithFaults(ofSeconds(1));
    }

    @SimulationTest
    void violation_behind_a_busy_monitor(Simulation simulation) {
        simulation.invariant("the books balance", this::balancesUnderMonitor);
        run(simulation, node -> {
            for (int round = 0; round < 6; round++) {
                bookUnderMonitor(round);
            }
        });
    }

    @SimulationTest
    void violation_behind_a_busy_lock(Simulation simulation) {
        simulation.invariant("the books balance", this::balancesUnderLock);
        run(simulation, node -> {
            for (int round = 0; round < 6; round++) {
                bookUnderLock(round == 3 ? -1 : 0, 1_033);
            }
        });
    }

    @SimulationTest
    void correct_behind_a_busy_lock(Simulation simulation) {
        simulation.invariant("the books balance", this::balancesUnderLock);
        run(simulation, node -> {
            for (int round = 0; round < 12; round++) {
                bookUnderLock(0, 1_033);
            }
        });
    }

    @SimulationTest
    void lock_that_is_held_throughout(Simulation simulation) {
        simulation.seedNode();
        simulation.invariant("the books balance", this::balancesUnderLock);
        run(simulation, node -> bookUnderLock(0, 20_000));
    }

    @SimulationTest
    void lock_that_is_never_released(Simulation simulation) {
        simulation.seedNode();
        simulation.invariant("the books balance", this::balancesUnderLock);
        run(simulation, node -> {
            Thread.sleep(1_000);
            bookUnderLock(0, 3_600_000);
        });
    }
}
