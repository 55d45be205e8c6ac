package example;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Guarantees of the JDK that the simulation must keep. Every test must pass. */
class Contracts {
    private static final ExecutorService BOUNDED_POOL =
            new ThreadPoolExecutor(1, 1, 0, SECONDS, new ArrayBlockingQueue<>(1));

    /** Runs a program to its end on one node without faults. */
    private static Node complete(Simulation simulation, Node.Program program) {
        AtomicBoolean done = new AtomicBoolean();
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node app = simulation.node("app", node -> {
            if (node.starts() == 1) {
                program.run(node);
                done.set(true);
            }
        });
        app.excludeFaults(FaultKind.values());
        simulation.runWithFaults(ofSeconds(1));
        simulation.eventually("the program has ended", ofMinutes(1), done::get);
        return app;
    }

    @SimulationTest
    void a_thread_keeps_an_interrupt_while_it_waits_for_a_monitor(Simulation simulation) {
        complete(simulation, node -> {
            Object monitor = new Object();
            AtomicBoolean interrupted = new AtomicBoolean();
            Thread entrant = new Thread(() -> {
                synchronized (monitor) {
                    interrupted.set(Thread.interrupted());
                }
            });
            synchronized (monitor) {
                entrant.start();
                Thread.sleep(100);
                entrant.interrupt();
                Thread.sleep(100);
                assertThat(entrant.getState()).isEqualTo(Thread.State.BLOCKED);
            }
            entrant.join();
            assertThat(interrupted).isTrue();
        });
    }

    @SimulationTest
    void a_join_with_a_timeout_is_not_part_of_a_deadlock(Simulation simulation) {
        complete(simulation, node -> {
            Object monitor = new Object();
            AtomicBoolean entered = new AtomicBoolean();
            Thread entrant = new Thread(() -> {
                synchronized (monitor) {
                    entered.set(true);
                }
            });
            synchronized (monitor) {
                entrant.start();
                assertThat(entrant.join(ofSeconds(1))).isFalse();
            }
            entrant.join();
            assertThat(entered).isTrue();
        });
    }

    @SimulationTest
    void the_copy_of_a_static_pool_has_the_same_queue_capacity(Simulation simulation) {
        complete(simulation, node -> {
            Runnable job = () -> Idioms.work(1);
            BOUNDED_POOL.execute(job);
            BOUNDED_POOL.execute(job);
            assertThatThrownBy(() -> BOUNDED_POOL.execute(job)).isInstanceOf(RejectedExecutionException.class);
        });
    }

    @SimulationTest
    void synchronous_writes_of_a_random_access_file_survive_a_power_cut(Simulation simulation) throws Exception {
        Node app = complete(simulation, node -> {});
        for (String mode : new String[] {"rws", "rwd"}) {
            Path path = Files.createFile(app.folder().resolve(mode));
            try (FileChannel folder = FileChannel.open(app.folder())) {
                folder.force(true);
            }
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), mode)) {
                for (int i = 0; i < 8; i++) {
                    file.write(new byte[4096]);
                    file.write(1);
                }
            }
            byte[] written = Files.readAllBytes(path);
            app.crash(ofSeconds(1));
            simulation.world().run(ofSeconds(2));
            assertThat(Arrays.mismatch(Files.readAllBytes(app.folder().resolve(mode)), written))
                    .as("the offset of the first lost byte")
                    .isEqualTo(-1);
        }
    }
}
