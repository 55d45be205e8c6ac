package dev.starling.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BlockingTransferTest {
    @Test
    void a_channel_that_is_not_ready_is_awaited() throws IOException {
        AtomicInteger waits = new AtomicInteger();
        BlockingTransfer transfer = new BlockingTransfer(
                () -> data -> waits.get() < 2 ? 0 : data.position(3).position(), waits::incrementAndGet);

        assertThat(transfer.some(ByteBuffer.allocate(8))).isEqualTo(3);
    }

    @Test
    void a_virtual_thread_never_waits_in_the_channel_and_gets_its_failure() {
        BlockingTransfer transfer = new BlockingTransfer(
                () -> _ -> {
                    throw new IOException("virtual: " + Thread.currentThread().isVirtual());
                },
                () -> {});
        FutureTask<Integer> task = new FutureTask<>(() -> transfer.some(ByteBuffer.allocate(8)));

        Thread.ofVirtual().start(task);

        assertThatThrownBy(task::get).cause().isInstanceOf(IOException.class).hasMessage("virtual: false");
    }

    @Test
    void an_interrupt_loses_no_bytes_and_stays_pending() throws IOException {
        AtomicInteger channels = new AtomicInteger();
        BlockingTransfer.Operation interrupted = data -> {
            data.position(3);
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        };
        BlockingTransfer transfer =
                new BlockingTransfer(() -> channels.incrementAndGet() == 1 ? interrupted : data -> -1, () -> {});

        assertThat(transfer.some(ByteBuffer.allocate(8))).isEqualTo(3);
        assertThat(transfer.some(ByteBuffer.allocate(8))).isEqualTo(-1);
        assertThat(Thread.interrupted()).isTrue();
    }
}
