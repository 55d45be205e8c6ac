package dev.starling.linktesting;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.World;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The executor, the lock and the queue of a world behave like the JDK's. The real world runs this contract on the JDK's own. */
public abstract class ConcurrencyContract {
    private static final Duration MOMENT = Duration.ofMillis(5);
    private static final Duration HOUR = Duration.ofHours(1);

    protected final World world;
    protected final ScheduledExecutorService executor;

    protected ConcurrencyContract(World world) {
        this.world = world;
        executor = world.newScheduledExecutor(2);
    }

    @AfterEach
    public void close() {
        world.close();
        assertThat(executor.isShutdown()).isTrue();
    }

    @Test
    public void a_full_queue_blocks_the_producer_and_keeps_the_order() throws Exception {
        BlockingQueue<Integer> queue = world.newQueue(1);
        Future<?> producer = executor.submit(() -> {
            queue.put(1);
            queue.put(2);
            return null;
        });
        assertThatThrownBy(() -> producer.get(5, MILLISECONDS)).isInstanceOf(TimeoutException.class);
        assertThat(List.of(queue.take(), queue.take())).containsExactly(1, 2);
        assertThat(queue.poll(5, MILLISECONDS)).isNull();
    }

    @Test
    public void a_lock_excludes_others_while_its_holder_waits() throws Exception {
        Lock lock = world.newLock();
        int[] counter = {0};
        Callable<Integer> increment = () -> {
            lock.lock();
            try {
                int before = counter[0];
                world.sleep(MOMENT);
                return counter[0] = before + 1;
            } finally {
                lock.unlock();
            }
        };
        assertThat(executor.invokeAll(List.of(increment, increment, increment)))
                .extracting(Future::resultNow)
                .containsExactlyInAnyOrder(1, 2, 3);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    public void a_condition_releases_all_holds_and_restores_them() throws Exception {
        Lock lock = world.newLock();
        Condition condition = lock.newCondition();
        assertThat(List.of(lock.tryLock(), lock.tryLock())).containsOnly(true);
        assertThat(condition.awaitNanos(MOMENT.toNanos())).isNotPositive();
        executor.execute(() -> {
            lock.lock();
            try {
                condition.signal();
            } finally {
                lock.unlock();
            }
        });
        assertThat(condition.await(1, TimeUnit.MINUTES)).isTrue();
        lock.unlock();
        assertThat(executor.submit(() -> lock.tryLock(5, MILLISECONDS)).get()).isFalse();
    }

    @Test
    public void cancelling_interrupts_a_task_that_waits() throws Exception {
        BlockingQueue<String> log = world.newQueue(2);
        Future<?> task = executor.submit(() -> {
            try {
                log.add("started");
                world.newQueue(1).take();
            } catch (InterruptedException e) {
                log.add("interrupted");
            }
        });
        assertThat(log.take()).isEqualTo("started");
        assertThat(task.cancel(true)).isTrue();
        assertThat(log.take()).isEqualTo("interrupted");
        assertThatThrownBy(task::get).isInstanceOf(CancellationException.class);
    }

    @Test
    public void a_periodic_task_ends_with_its_first_failure() {
        AtomicInteger runs = new AtomicInteger();
        Future<?> task = executor.scheduleWithFixedDelay(
                () -> Objects.checkIndex(runs.incrementAndGet(), 3), 0, 1, MILLISECONDS);
        assertThatThrownBy(task::get).hasCauseInstanceOf(IndexOutOfBoundsException.class);
        assertThat(runs).hasValue(3);
    }

    @Test
    public void invoke_any_returns_the_first_success_and_cancels_the_rest() throws Exception {
        Callable<Integer> slow = () -> {
            world.sleep(HOUR);
            return 1;
        };
        assertThat(executor.invokeAny(List.of(slow, () -> Integer.parseInt("x"), () -> 3)))
                .isEqualTo(3);
        executor.shutdown();
        assertThat(executor.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    public void shutdown_runs_delayed_tasks_cancels_periodic_ones_and_rejects_new_ones() {
        Future<Integer> delayed = executor.schedule(() -> 1, 5, MILLISECONDS);
        Future<?> periodic = executor.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.HOURS);
        executor.close();
        assertThat(delayed.resultNow()).isEqualTo(1);
        assertThat(periodic).isCancelled();
        assertThatThrownBy(() -> executor.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
