package dev.starling.internal.http.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteQueueTest {
    @Test
    void blocked_writes_do_not_hold_up_the_others() throws InterruptedException {
        WriteQueue queue = new WriteQueue();
        Semaphore room = new Semaphore(0);
        CountDownLatch written = new CountDownLatch(1_000);
        try {
            queue.add(() -> {
                for (int i = 0; i < 1_000; i++) {
                    queue.add(room::acquireUninterruptibly);
                    queue.add(written::countDown);
                }
                room.acquireUninterruptibly();
            });
            assertThat(written.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            room.release(1_001);
        }
    }
}
