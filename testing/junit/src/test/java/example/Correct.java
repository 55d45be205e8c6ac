package example;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.BeforeAll;

/** Correct programs, which no schedule may fail. {@code ThreadsTest} runs them in a JVM of its own. */
class Correct {
    private static final Duration PERIOD = ofSeconds(10);

    /** Its three parts use different means of synchronization. */
    private static final class Bank {
        final Lock lock = new ReentrantLock();
        final ConcurrentHashMap<Integer, Integer> visits = new ConcurrentHashMap<>();
        final AtomicInteger first = new AtomicInteger(100);
        final AtomicInteger second = new AtomicInteger();
        int transfers;

        void transfer(int customer) {
            lock.lock();
            try {
                first.decrementAndGet();
                Idioms.work(customer == 0 ? 1 : 0);
                second.incrementAndGet();
            } finally {
                lock.unlock();
            }
            visits.merge(customer, 1, Integer::sum);
            count();
        }

        synchronized void count() {
            transfers++;
            notifyAll();
        }

        synchronized void await(int wanted) throws InterruptedException {
            while (transfers < wanted) {
                wait();
            }
        }

        int total() {
            lock.lock();
            try {
                return first.get() + second.get();
            } finally {
                lock.unlock();
            }
        }
    }

    @SimulationTest
    void locked_transfers_keep_the_total_also_for_an_invariant_that_locks(Simulation simulation) {
        List<Bank> banks = new ArrayList<>();
        AtomicInteger healedRounds = new AtomicInteger();
        Node owner = simulation.node("bank", node -> {
            Bank bank = new Bank();
            ExecutorService pool = Executors.newFixedThreadPool(3);
            banks.add(bank);
            try {
                for (int round = 1; healedRounds.get() == 0; round++) {
                    for (int customer = 0; customer < 4; customer++) {
                        int number = customer;
                        pool.execute(() -> bank.transfer(number));
                    }
                    bank.await(4 * round);
                    assertThat(bank.visits.values()).containsOnly(round);
                    healedRounds.addAndGet(simulation.isHealed() ? 1 : 0);
                }
            } finally {
                banks.remove(bank);
            }
        });
        simulation.invariant(
                "the total is 100", () -> !owner.isRunning() || banks.stream().allMatch(bank -> bank.total() == 100));
        simulation.runWithFaults(PERIOD);
        simulation.eventually("a round ends", ofMinutes(1), () -> healedRounds.get() > 0);
    }

    @SimulationTest(faults = FaultKind.KILL)
    void a_crashed_worker_neither_runs_again_nor_blocks_a_queue_of_the_test(Simulation simulation)
            throws InterruptedException {
        BlockingQueue<Integer> jobs = new LinkedBlockingQueue<>();
        BlockingQueue<Integer> results = new LinkedBlockingQueue<>();
        AtomicInteger afterCrash = new AtomicInteger();
        Node worker = simulation.node("worker", node -> {
            while (true) {
                try {
                    results.add(jobs.take());
                } catch (Throwable thrown) {
                    afterCrash.incrementAndGet();
                }
            }
        });
        simulation.runWithFaults(PERIOD);
        worker.kill(ofSeconds(1));
        Thread.sleep(2000);
        jobs.add(7);
        assertThat(results.poll(100, MILLISECONDS)).isEqualTo(7);
        assertThat(afterCrash).hasValue(0);
    }

    @SimulationTest(faults = FaultKind.KILL)
    void a_crashed_pool_drops_its_queued_tasks(Simulation simulation) {
        AtomicInteger late = new AtomicInteger();
        Node app = simulation.node("app", node -> {
            ExecutorService pool = Executors.newSingleThreadExecutor();
            var unused = pool.submit(() -> Idioms.work(3600));
            pool.execute(late::incrementAndGet);
        });
        simulation.runWithFaults(PERIOD);
        app.kill(ofSeconds(1));
        simulation.world().run(ofSeconds(2));
        assertThat(late).hasValue(0);
    }

    @SimulationTest(faults = FaultKind.DISK_ERROR)
    @SuppressWarnings("SystemExitOutsideMain")
    void an_exit_runs_the_shutdown_hooks_and_restarts_only_its_node(Simulation simulation) {
        AtomicInteger hooks = new AtomicInteger();
        Node app = simulation.node("app", node -> {
            Runtime.getRuntime().addShutdownHook(new Thread(hooks::incrementAndGet));
            while (node.starts() > 1) {
                Thread.sleep(500);
                try {
                    Files.writeString(node.folder().resolve("state"), "saved");
                } catch (IOException e) {
                    break;
                }
            }
            System.exit(1);
        });
        simulation.runWithFaults(PERIOD);
        simulation.world().run(ofSeconds(2));
        assertThat(hooks.get()).isPositive().isEqualTo(app.starts() - 1);
    }

    @SimulationTest(faults = FaultKind.KILL)
    void each_start_has_its_own_static_fields_with_fresh_classes(Simulation simulation) {
        List<Integer> seen = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            simulation.nodeWithFreshClasses(name, node -> seen.add(++Singleton.starts));
        }
        simulation.runWithFaults(PERIOD);
        assertThat(seen).hasSizeGreaterThan(1).containsOnly(1);
        assertThat(Singleton.starts).isZero();
    }

    @SimulationTest(faults = FaultKind.TASK_SWITCH)
    void a_callback_gets_a_lock_from_a_task_that_is_switched_out(Simulation simulation) {
        ReadWriteLock lock = new ReentrantReadWriteLock();
        AtomicInteger counter = new AtomicInteger();
        simulation.node("reader", node -> {
            while (true) {
                inside(lock.readLock(), () -> {
                    synchronized (counter) {
                        counter.incrementAndGet();
                    }
                });
                Thread.sleep(100);
            }
        });
        for (int i = 1; i < 100; i++) {
            simulation
                    .world()
                    .at(Duration.ofMillis(100 * i + 1), () -> inside(lock.writeLock(), counter::decrementAndGet));
        }
        simulation.runWithFaults(PERIOD);
    }

    private static void inside(Lock lock, Runnable code) {
        lock.lock();
        try {
            code.run();
        } finally {
            lock.unlock();
        }
    }

    private static final class LazyPool {
        private static ExecutorService pool;

        static synchronized ExecutorService get() {
            if (pool == null) {
                pool = Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().factory());
            }
            return pool;
        }
    }

    @SimulationTest(faults = FaultKind.KILL)
    void a_pool_that_one_node_has_put_in_a_static_field_serves_all(Simulation simulation) {
        AtomicInteger done = new AtomicInteger();
        for (String name : List.of("a", "b")) {
            simulation.node(name, node -> {
                while (!simulation.isHealed()) {
                    LazyPool.get().submit(() -> Idioms.work(1)).get();
                }
                done.incrementAndGet();
            });
        }
        simulation.runWithFaults(PERIOD);
        simulation.eventually("both nodes finish", ofMinutes(1), () -> done.get() == 2);
    }

    @BeforeAll
    static void printSerialVersion() {
        System.out.println("serial version: " + Idioms.serialVersionOfCounter());
    }

    private static final class Singleton {
        static int starts;
    }

    @SimulationTest(faults = {FaultKind.CRASH, FaultKind.CRASH_DURING_WRITE, FaultKind.KILL, FaultKind.TASK_SWITCH})
    void a_store_of_h2_keeps_what_it_has_synced(Simulation simulation) {
        AtomicInteger synced = new AtomicInteger();
        simulation.node("store", node -> {
            String name = node.folder().resolve("store.mv").toString();
            if (synced.get() == 0) {
                // H2 does not open a file whose creation was interrupted.
                Files.deleteIfExists(node.folder().resolve("store.mv"));
            }
            MVStore store = MVStore.open(name);
            MVMap<String, Integer> map = store.openMap("counters");
            assertThat(map.getOrDefault("count", 0)).isGreaterThanOrEqualTo(synced.get());
            while (true) {
                int next = map.getOrDefault("count", 0) + 1;
                map.put("count", next);
                store.commit();
                store.sync();
                synced.set(next);
                Thread.sleep(300);
            }
        });
        simulation.runWithFaults(PERIOD);
        int before = synced.get();
        simulation.eventually("the store takes writes", ofMinutes(1), () -> synced.get() > before);
    }
}
