package example;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.RandomAccessFile;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.DelayKt;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.TimeoutKt;
import org.junit.jupiter.api.AfterAll;
import org.mockito.Mockito;

/** Ordinary Java that must give the right result after the right virtual time. {@code ThreadsTest} runs it in a JVM of its own. */
public class Idioms {
    private static final ExecutorService SHARED_POOL =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private static final Timer SHARED_TIMER = new Timer(/* isDaemon= */ true);
    private static final Lock SHARED_LOCK = new ReentrantLock();

    private interface Idiom {
        void run(Path folder) throws Exception;
    }

    /** A run creates this pool. */
    private static final class Lazy {
        static final ScheduledExecutorService POOL =
                Executors.newScheduledThreadPool(1, Thread.ofPlatform().daemon().factory());
    }

    /** Runs the code on two nodes without faults. */
    private static void takes(int seconds, Simulation simulation, Idiom idiom) {
        AtomicInteger done = new AtomicInteger();
        simulation.seedNode().excludeFaults(FaultKind.values());
        for (String name : List.of("a", "b")) {
            simulation
                    .node(name, node -> {
                        Duration start = simulation.now();
                        idiom.run(node.folder());
                        assertThat(simulation.now().minus(start).toMillis())
                                .isBetween(1000L * seconds, 1000L * seconds + 10);
                        done.incrementAndGet();
                    })
                    .excludeFaults(FaultKind.values());
        }
        simulation.runWithFaults(ofSeconds(1));
        simulation.eventually("the code has ended", ofMinutes(1), () -> done.get() == 2);
    }

    static void work(int seconds) {
        try {
            Thread.sleep(seconds * 1000L);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void twice(Runnable task) {
        CompletableFuture<Void> other = runAsync(task);
        task.run();
        other.join();
    }

    private static void workInside(Lock lock) {
        lock.lock();
        try {
            work(1);
        } finally {
            lock.unlock();
        }
    }

    private static TimerTask timerTask(Runnable code) {
        return new TimerTask() {
            @Override
            public void run() {
                code.run();
            }
        };
    }

    @SimulationTest
    void threads_start_sleep_and_end(Simulation simulation) {
        takes(2, simulation, folder -> {
            Thread subclass = new Thread() {
                @Override
                public synchronized void run() {
                    work(1);
                }
            };
            Thread virtual = Thread.startVirtualThread(() -> work(60));
            subclass.start();
            subclass.join();
            assertThat(subclass.isAlive()).isFalse();
            assertThat(virtual.join(ofSeconds(1))).isFalse();
            assertThat(virtual.getState()).isEqualTo(Thread.State.TIMED_WAITING);
            virtual.interrupt();
            assertThat(virtual.isInterrupted()).isTrue();
            virtual.join();
            assertThat(virtual.getState()).isEqualTo(Thread.State.TERMINATED);
        });
    }

    @SimulationTest
    void a_handler_of_its_own_gets_the_exception_of_a_thread(Simulation simulation) {
        takes(0, simulation, folder -> {
            CompletableFuture<Throwable> thrown = new CompletableFuture<>();
            Thread.ofPlatform()
                    .uncaughtExceptionHandler((thread, e) -> thrown.complete(e))
                    .start(() -> Integer.parseInt("none"));
            assertThat(thrown.get()).isInstanceOf(NumberFormatException.class);
        });
    }

    @SimulationTest
    void pools_have_their_size_and_close_after_their_tasks(Simulation simulation) {
        takes(2 + 1 + 2, simulation, folder -> {
            List<Callable<Object>> four = Collections.nCopies(4, Executors.callable(() -> work(1)));
            for (ExecutorService pool : List.of(
                    Executors.newFixedThreadPool(2),
                    Executors.newVirtualThreadPerTaskExecutor(),
                    Executors.newWorkStealingPool(2))) {
                try (pool) {
                    four.forEach(task -> assertThat(pool.submit(task)).isNotDone());
                }
            }
        });
    }

    @SimulationTest
    void a_shutdown_interrupts_the_workers_in_the_same_order(Simulation simulation) {
        takes(2, simulation, folder -> {
            for (ExecutorService pool :
                    List.of(Executors.newCachedThreadPool(), Executors.newVirtualThreadPerTaskExecutor())) {
                List<Integer> order = new ArrayList<>();
                IntStream.range(0, 8)
                        .forEach(i -> pool.execute(() -> {
                            work(60);
                            order.add(i);
                        }));
                work(1);
                pool.shutdownNow();
                assertThat(pool.awaitTermination(5, SECONDS)).isTrue();
                assertThat(order).hasSize(8).isSorted();
            }
        });
    }

    @SimulationTest
    void timers_fire_in_virtual_time(Simulation simulation) {
        takes(3, simulation, folder -> {
            AtomicInteger beats = new AtomicInteger();
            Timer timer = new Timer();
            timer.scheduleAtFixedRate(timerTask(beats::incrementAndGet), 500, 1000);
            try (ScheduledExecutorService pool = Executors.newSingleThreadScheduledExecutor()) {
                var unused = pool.scheduleAtFixedRate(beats::incrementAndGet, 500, 1000, MILLISECONDS);
                work(3);
            }
            timer.cancel();
            assertThat(beats).hasValue(6);
        });
    }

    @SimulationTest
    void static_pools_serve_each_node_of_each_run(Simulation simulation) {
        takes(3, simulation, folder -> {
            SHARED_POOL.submit(() -> work(1)).get();
            Lazy.POOL.schedule(() -> {}, 1, SECONDS).get();
            CountDownLatch fired = new CountDownLatch(1);
            SHARED_TIMER.schedule(timerTask(fired::countDown), 1000);
            fired.await();
        });
    }

    @AfterAll
    static void static_pools_still_serve_other_tests() throws Exception {
        assertThat(SHARED_POOL.submit(() -> 1).get(60, SECONDS)).isOne();
        assertThat(Lazy.POOL.schedule(() -> 1, 1, MILLISECONDS).get(60, SECONDS))
                .isOne();
    }

    @SimulationTest
    @SuppressWarnings("LockNotBeforeTry") // Nothing happens inside the lock.
    void parallel_runs_share_a_static_lock_without_affecting_each_other(Simulation simulation) {
        takes(
                1,
                simulation,
                folder -> twice(() -> {
                    for (int i = 0; i < 2000; i++) {
                        SHARED_LOCK.lock();
                        SHARED_LOCK.unlock();
                    }
                    work(1);
                }));
    }

    @SimulationTest
    void parallel_streams_and_futures_use_the_nodes_common_pool(Simulation simulation) {
        takes(2, simulation, folder -> {
            assertThat(IntStream.range(0, 100).parallel().sum()).isEqualTo(4950);
            IntStream.range(0, 2).parallel().forEach(i -> work(1));
            assertThat(supplyAsync(() -> {
                                work(3);
                                return "answer";
                            })
                            .orTimeout(1, SECONDS)
                            .exceptionally(e -> "late")
                            .join())
                    .isEqualTo("late");
        });
    }

    @SimulationTest
    void queues_and_synchronizers_block(Simulation simulation) {
        takes(6, simulation, folder -> {
            for (BlockingQueue<String> queue :
                    List.<BlockingQueue<String>>of(new LinkedBlockingQueue<>(), new SynchronousQueue<>())) {
                Thread.startVirtualThread(() -> {
                    work(1);
                    queue.add("job");
                });
                assertThat(queue.take()).isEqualTo("job");
            }
            assertThat(new CountDownLatch(1).await(1, SECONDS)).isFalse();
            assertThat(new Semaphore(0).tryAcquire(1, SECONDS)).isFalse();
            assertThatThrownBy(() -> new CyclicBarrier(2).await(1, SECONDS)).isInstanceOf(TimeoutException.class);
            Phaser phaser = new Phaser(2);
            Thread.startVirtualThread(() -> {
                work(1);
                phaser.arrive();
            });
            phaser.arriveAndAwaitAdvance();
        });
    }

    @SimulationTest
    void locks_and_monitors_exclude_each_other(Simulation simulation) {
        takes(2 * 5, simulation, folder -> {
            for (Lock lock : List.of(
                    new ReentrantLock(),
                    new ReentrantReadWriteLock().writeLock(),
                    new StampedLock().asWriteLock(),
                    simulation.world().newLock())) {
                twice(() -> workInside(lock));
            }
            twice(new Runnable() {
                @Override
                public synchronized void run() {
                    work(1);
                }
            });
        });
    }

    @SimulationTest
    void many_virtual_threads_sleep_inside_monitors(Simulation simulation) {
        takes(1, simulation, folder -> {
            try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < 20; i++) {
                    Object own = new Object();
                    pool.execute(() -> {
                        synchronized (own) {
                            work(1);
                        }
                    });
                }
            }
        });
    }

    @SimulationTest
    void a_notified_thread_waits_for_the_monitor(Simulation simulation) {
        takes(2, simulation, folder -> {
            List<String> box = new ArrayList<>();
            Thread.startVirtualThread(() -> {
                work(1);
                synchronized (box) {
                    box.add("job");
                    box.notifyAll();
                    work(1);
                }
            });
            synchronized (box) {
                while (box.isEmpty()) {
                    box.wait();
                }
            }
        });
    }

    @SimulationTest
    void a_busy_wait_lets_time_pass(Simulation simulation) {
        takes(1, simulation, folder -> {
            AtomicBoolean ready = new AtomicBoolean();
            Thread.startVirtualThread(() -> {
                work(1);
                ready.set(true);
            });
            while (!ready.get()) {
                Thread.onSpinWait();
            }
        });
    }

    @SimulationTest
    void two_callers_of_a_cache_share_one_load(Simulation simulation) {
        takes(1, simulation, folder -> {
            var cache = Caffeine.newBuilder().build(key -> {
                work(1);
                return "value";
            });
            twice(() -> assertThat(cache.get("key")).isEqualTo("value"));
        });
    }

    @SimulationTest
    void coroutines_use_the_nodes_time(Simulation simulation) {
        takes(3, simulation, folder -> {
            for (var dispatcher : List.of(Dispatchers.getDefault(), Dispatchers.getIO())) {
                BuildersKt.runBlocking(dispatcher, (scope, next) -> DelayKt.delay(1000, next));
            }
            Object result = BuildersKt.runBlocking(
                    Dispatchers.getDefault(),
                    (scope, next) ->
                            TimeoutKt.withTimeoutOrNull(1000, (inner, after) -> DelayKt.delay(5000, after), next));
            assertThat(result).isNull();
        });
    }

    @SimulationTest
    void file_streams_reach_the_simulated_disk(Simulation simulation) {
        takes(0, simulation, folder -> {
            File log = folder.resolve("log").toFile();
            assertThatThrownBy(() -> new FileInputStream(log).close()).isInstanceOf(FileNotFoundException.class);
            for (boolean append : List.of(false, false, true)) {
                try (FileOutputStream out = new FileOutputStream(log.getPath(), append)) {
                    out.write(new byte[] {0, 1, 2, 3}, 1, 2);
                    out.write(0xff);
                    out.getFD().sync();
                }
            }
            try (FileInputStream in = new FileInputStream(log)) {
                assertThat(in.skip(2)).isEqualTo(2);
                assertThat(in.read()).isEqualTo(0xff);
                assertThat(in.available()).isEqualTo(3);
                assertThat(in.readAllBytes()).containsExactly(1, 2, 0xff);
                assertThat(in.read()).isEqualTo(-1);
            }
            try (RandomAccessFile file = new RandomAccessFile(log, "rw")) {
                file.setLength(16);
                file.seek(8);
                file.writeInt(7);
                assertThat(file.getFilePointer()).isEqualTo(12);
                file.getChannel().position(8);
                assertThat(file.readInt()).isEqualTo(7);
            }
            assertThat(Files.size(Path.of(folder.toString(), "log"))).isEqualTo(16);
        });
    }

    @SimulationTest
    void the_methods_of_file_reach_the_simulated_disk(Simulation simulation) {
        takes(0, simulation, folder -> {
            File inner = new File(folder.toString(), "a/b");
            assertThat(inner.mkdirs()).isTrue();
            File temporary = File.createTempFile("state", null, inner);
            Files.writeString(temporary.toPath(), "one");
            assertThat(temporary.renameTo(new File(inner, "state"))).isTrue();
            assertThat(inner.list()).containsExactly("state");
            assertThat(new File(inner, "state").length()).isEqualTo(3);
            assertThat(new File(inner, "state").createNewFile()).isFalse();
            assertThat(new File(inner, "state").list()).isNull();
            assertThat(inner.delete()).isFalse();
            assertThat(Files.readString(folder.resolve(Path.of("a", "b", "state"))))
                    .isEqualTo("one");
            assertThatThrownBy(() -> new File(inner, "absent/file").createNewFile())
                    .isInstanceOf(IOException.class);
        });
    }

    @SimulationTest
    void a_pipe_blocks_its_reader(Simulation simulation) {
        takes(1, simulation, folder -> {
            try (PipedOutputStream out = new PipedOutputStream();
                    PipedInputStream in = new PipedInputStream(out);
                    ExecutorService pool = Executors.newSingleThreadExecutor()) {
                Future<Integer> read = pool.submit(() -> in.read());
                work(1);
                out.write(7);
                out.flush();
                assertThat(read.get()).isEqualTo(7);
            }
        });
    }

    @SuppressWarnings("serial") // The test needs the default value.
    static class Counter implements IntSupplier, Serializable {
        @Override
        public synchronized int getAsInt() {
            work(1);
            return 1;
        }
    }

    /** Returns a value that a JVM without the agent must also compute. */
    public static long serialVersionOfCounter() {
        return ObjectStreamClass.lookup(Counter.class).getSerialVersionUID();
    }

    @SimulationTest
    @SuppressWarnings("DirectInvocationOnMock") // The mock itself is under test.
    void a_mocked_class_keeps_its_monitor(Simulation simulation) {
        takes(2, simulation, folder -> {
            Counter mock = Mockito.mock(Counter.class);
            Mockito.when(mock.getAsInt()).thenReturn(7);
            assertThat(mock.getAsInt()).isEqualTo(7);
            Counter real = new Counter();
            twice(() -> assertThat(real.getAsInt()).isOne());
        });
    }
}
