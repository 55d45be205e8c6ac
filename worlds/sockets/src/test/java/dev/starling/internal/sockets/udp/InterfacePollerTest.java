package dev.starling.internal.sockets.udp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.protocol.DatagramDriver.Watch;
import dev.starling.peer.protocol.LocalNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whoever wants to know the machine's networks is told at once and after each look, and all together cost one look. */
@Tag("system")
class InterfacePollerTest {
    private static final WorldClock WORLD = WorldClock.system();

    private static final long SOON_NS = 10_000_000L;

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    private Watch watch(LocalNetworks networks, BlockingQueue<Integer> told) {
        return networks.watch(WORLD, now -> {
            threads.add(Thread.currentThread());
            told.add(now.size());
        });
    }

    private static void isTold(BlockingQueue<Integer> told) throws InterruptedException {
        assertThat(told.poll(20, TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void all_who_ask_for_the_same_share_a_thread_that_ends_with_the_last_of_them() throws InterruptedException {
        LocalNetworks networks = new LocalNetworks(one -> true, true, true, SOON_NS);
        BlockingQueue<Integer> first = new LinkedBlockingQueue<>();
        BlockingQueue<Integer> second = new LinkedBlockingQueue<>();
        Watch one = watch(networks, first);
        Watch other = watch(networks, second);
        isTold(first);
        isTold(second);
        isTold(second);
        one.close();
        second.clear();
        isTold(second);
        isTold(second);
        other.close();
        assertThat(threads).hasSize(1);
        for (Thread thread : threads) {
            assertThat(thread.join(Duration.ofSeconds(20))).isTrue();
        }
        // And whoever comes after them is told as well.
        first.clear();
        Watch again = watch(networks, first);
        isTold(first);
        again.close();
    }

    @Test
    void while_nothing_changes_each_look_tells_the_same_list() throws InterruptedException {
        LocalNetworks loopback = new LocalNetworks(one -> one.getName().startsWith("lo"), true, true, SOON_NS);
        BlockingQueue<List<LocalNetwork>> told = new LinkedBlockingQueue<>();
        try (Watch ignored = loopback.watch(WORLD, told::add)) {
            List<LocalNetwork> first = told.poll(20, TimeUnit.SECONDS);
            assertThat(first).isNotEmpty();
            assertThat(told.poll(20, TimeUnit.SECONDS)).isSameAs(first);
        }
    }

    @Test
    void who_comes_later_is_told_before_the_next_look() throws InterruptedException {
        LocalNetworks networks = new LocalNetworks(one -> true, true, true, TimeUnit.HOURS.toNanos(1));
        BlockingQueue<Integer> first = new LinkedBlockingQueue<>();
        BlockingQueue<Integer> second = new LinkedBlockingQueue<>();
        try (Watch ignored = watch(networks, first)) {
            isTold(first);
            try (Watch ignored2 = watch(networks, second)) {
                isTold(second);
                assertThat(first).isEmpty();
            }
        }
    }

    @Test
    void one_that_fails_is_told_no_more_and_the_others_are() throws InterruptedException {
        LocalNetworks networks = new LocalNetworks(one -> true, true, true, SOON_NS);
        BlockingQueue<Integer> told = new LinkedBlockingQueue<>();
        BlockingQueue<Integer> failing = new LinkedBlockingQueue<>();
        Watch broken = networks.watch(WORLD, now -> {
            failing.add(now.size());
            throw new IllegalStateException("a watcher that fails, as this test wants it");
        });
        try (Watch ignored = watch(networks, told)) {
            isTold(failing);
            for (int i = 0; i < 4; i++) {
                isTold(told);
            }
            assertThat(failing).isEmpty();
        }
        broken.close();
    }
}
