package example;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.allOf;
import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Programs with one bug each, whose reports {@code ThreadsTest} reads. */
class Faulty {
    private static final Duration PERIOD = ofSeconds(10);
    private static final Set<String> ORDERS = ConcurrentHashMap.newKeySet();

    /** Work that two threads do at once, and the check of its result. */
    private record Round(Runnable one, Runnable other, Runnable check) {
        Round(Runnable both, Runnable check) {
            this(both, both, check);
        }
    }

    private static void repeat(Simulation simulation, Supplier<Round> rounds) {
        simulation.node("app", node -> {
            while (true) {
                Round round = rounds.get();
                allOf(runAsync(round.one()), runAsync(round.other())).join();
                round.check().run();
                Thread.sleep(1000);
            }
        });
        simulation.runWithFaults(PERIOD);
    }

    private static final class Account {
        private int balance = 100;

        synchronized int balance() {
            return balance;
        }

        synchronized void subtract(int amount) {
            balance -= amount;
        }
    }

    @SimulationTest
    void check_then_act(Simulation simulation) {
        repeat(simulation, () -> {
            Account account = new Account();
            return new Round(
                    () -> {
                        if (account.balance() >= 100) {
                            account.subtract(100);
                        }
                    },
                    () -> assertEquals(0, account.balance()));
        });
    }

    @SimulationTest
    void lost_update_of_a_map(Simulation simulation) {
        repeat(simulation, () -> {
            Map<String, Integer> counts = new ConcurrentHashMap<>();
            return new Round(
                    () -> counts.put("key", counts.getOrDefault("key", 0) + 1),
                    () -> assertEquals(2, counts.get("key")));
        });
    }

    @SimulationTest
    void lost_update_around_a_write(Simulation simulation) {
        repeat(simulation, () -> {
            int[] counter = {0};
            Runnable add = () -> {
                int next = counter[0] + 1;
                var file = simulation.nodes().getLast().folder().resolve("counter");
                try (FileChannel channel = FileChannel.open(Files.writeString(file, String.valueOf(next)))) {
                    channel.force(true);
                } catch (IOException e) {
                    simulation.log("the counter is not saved");
                }
                counter[0] = next;
            };
            return new Round(add, () -> assertEquals(2, counter[0]));
        });
    }

    @SimulationTest
    void inverted_lock_order(Simulation simulation) {
        repeat(simulation, () -> {
            Lock lock = new ReentrantLock();
            Account account = new Account();
            Runnable monitorFirst = () -> {
                synchronized (account) {
                    inside(lock, () -> {});
                }
            };
            return new Round(() -> inside(lock, () -> account.subtract(1)), monitorFirst, () -> {});
        });
    }

    private static void inside(Lock lock, Runnable code) {
        lock.lock();
        try {
            code.run();
        } finally {
            lock.unlock();
        }
    }

    @SimulationTest(faults = FaultKind.OUTAGE)
    void bug_in_a_scheduled_task(Simulation simulation) {
        simulation.node("app", node -> {
            var unused = Executors.newSingleThreadScheduledExecutor().schedule(() -> assertEquals(1, 2), 5, SECONDS);
        });
        simulation.runWithFaults(PERIOD);
    }

    @SimulationTest(faults = FaultKind.OUTAGE)
    void exception_in_a_thread(Simulation simulation) {
        simulation.node("app", node -> new Thread(() -> Integer.parseInt("none"), "parser").start());
        simulation.runWithFaults(PERIOD);
    }

    @SimulationTest(faults = FaultKind.OUTAGE)
    void assertion_in_an_unread_future(Simulation simulation) {
        simulation.node("app", node -> {
            var unused = runAsync(() -> assertEquals(1, 2), Executors.newWorkStealingPool());
        });
        simulation.runWithFaults(PERIOD);
    }

    @SimulationTest(faults = FaultKind.TASK_SWITCH)
    void monitor_that_is_never_released(Simulation simulation) {
        Account account = new Account();
        simulation.node("app", node -> {
            synchronized (account) {
                new CountDownLatch(1).await();
            }
        });
        simulation.runWithFaults(ofSeconds(1));
        simulation.eventually("the account is empty", ofSeconds(1), () -> account.balance() == 0);
    }

    /** The order is neither stored nor sent anywhere. */
    @SimulationTest(faults = FaultKind.OUTAGE)
    void state_in_a_singleton(Simulation simulation) {
        AtomicBoolean copied = new AtomicBoolean();
        simulation.node("shop", node -> ORDERS.add("order"));
        simulation.node("backup", node -> {
            Thread.sleep(1000);
            copied.set(ORDERS.contains("order"));
        });
        simulation.runWithFaults(PERIOD);
        simulation.eventually("the backup has the order", ofMinutes(1), copied::get);
    }

    @SimulationTest
    void misspelled_library(Simulation simulation) {
        simulation.nodeWithFreshClasses("database", node -> {}, "org.h3");
        simulation.runWithFaults(PERIOD);
    }

    @SimulationTest
    void needs_all_replicas(Simulation simulation) {
        var replicas = List.of("a", "b", "c").stream()
                .map(name -> simulation.node(name, node -> {}))
                .toList();
        simulation.tolerateLossOf(1, replicas);
        simulation.runWithFaults(PERIOD);
        simulation.eventually(
                "all replicas run", ofSeconds(1), () -> replicas.stream().allMatch(node -> node.isRunning()));
    }
}
