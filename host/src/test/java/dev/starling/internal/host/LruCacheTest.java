package dev.starling.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LruCacheTest {
    @Test
    void the_one_that_was_not_used_for_longest_goes() {
        LruCache<String, Integer> recent = new LruCache<>(2);
        recent.put("a", 1);
        recent.put("b", 2);
        assertThat(recent.get("a")).isEqualTo(1);
        recent.put("c", 3);
        assertThat(recent.get("b")).isNull();
        assertThat(recent.get("a")).isEqualTo(1);
        assertThat(recent.get("c")).isEqualTo(3);
    }

    /** Looking changes the order, so that it needs the lock as well. */
    @Test
    @Timeout(30)
    void several_threads_may_look_and_put_at_once() throws InterruptedException {
        LruCache<Integer, Integer> recent = new LruCache<>(64);
        ConcurrentLinkedQueue<Throwable> thrown = new ConcurrentLinkedQueue<>();
        List<Thread> threads = new ArrayList<>();
        for (int t = 0; t < 4; t++) {
            SplittableRandom random = new SplittableRandom(t);
            threads.add(Thread.ofPlatform().daemon().start(() -> {
                try {
                    for (int i = 0; i < 500_000; i++) {
                        int key = random.nextInt(100);
                        Integer found = recent.get(key);
                        if (found == null) {
                            recent.put(key, key);
                        } else if (found != key) {
                            throw new IllegalStateException(found + " under " + key);
                        }
                    }
                } catch (Throwable e) {
                    thrown.add(e);
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join(20_000);
            assertThat(thread.isAlive()).as("stands still").isFalse();
        }
        assertThat(thrown).isEmpty();
        assertThat(IntStream.range(0, 100).filter(key -> recent.get(key) != null))
                .hasSize(64);
    }
}
