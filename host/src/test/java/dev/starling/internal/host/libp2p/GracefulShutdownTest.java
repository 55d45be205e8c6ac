package dev.starling.internal.host.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was written before a connection or a peer is closed arrives, and nothing of it is taken for more than it is. */
@Timeout(60)
class GracefulShutdownTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int MUCH = 2_000_000;

    private final MemoryNet net = new MemoryNet();
    private final Libp2pHost one = net.host(1);
    private final Libp2pHost two = net.host(2);
    /** What a handler at the second host has read, or why it ended before the end. */
    private final BlockingQueue<Object> read = new LinkedBlockingQueue<>();

    @AfterEach
    void nothing_failed_on_the_way() {
        net.close();
        assertThat(net.failures()).isEmpty();
    }

    private Connection connect() {
        two.handle("/sink/1", stream -> {
            try {
                read.add(stream.readAll(1 << 30).length);
            } catch (PeerException e) {
                read.add(e.code());
            }
        });
        return one.connect(Optional.empty(), two.addresses(), false, SOON);
    }

    private Object heard() throws InterruptedException {
        return read.poll(20, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1000, 262_144, MUCH})
    void a_closed_connection_ends_behind_what_was_written(int bytes) throws InterruptedException {
        Connection connection = connect();
        Stream stream = connection.open("/sink/1");
        stream.write(new byte[bytes]);
        stream.close();
        connection.close();
        assertThat(heard()).isEqualTo(bytes);
        assertThatThrownBy(() -> connection.open("/sink/1"))
                .satisfies(e -> assertThat(((PeerException) e).code()).isEqualTo(PeerException.Code.CLOSED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_closed_peer_has_delivered_what_was_written_whether_its_streams_were_ended_or_not(boolean ended)
            throws InterruptedException {
        Stream stream = connect().open("/sink/1");
        stream.write(new byte[MUCH]);
        if (ended) {
            stream.close();
        }
        one.close();
        assertThat(heard()).isEqualTo(MUCH);
        assertThat(one.counters()).doesNotContainKey("host.undelivered-bytes");
    }

    @Test
    @Tag("system")
    void a_handler_that_waits_for_more_does_not_hold_up_the_end_and_its_answer_arrives() {
        two.handle("/answer/1", stream -> {
            stream.write(new byte[MUCH / 20]);
            stream.read();
        });
        Stream stream = connect().open("/answer/1");
        assertThat(stream.read()).isNotEmpty();
        long began = System.nanoTime();
        two.close();
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofMillis(1900));
        int rest = stream.readAll(MUCH).length;
        assertThat(rest).isPositive().isLessThan(MUCH / 20);
    }

    @Test
    void who_had_more_to_write_resets_the_stream_so_that_the_part_is_not_taken_for_the_whole() throws Exception {
        CountDownLatch closing = new CountDownLatch(1);
        two.handle("/parts/1", stream -> {
            stream.write(new byte[1000]);
            closing.await();
            Eventually.holds(((HostedStream) stream)::isClosing);
            stream.write(new byte[1000]);
        });
        Stream stream = connect().open("/parts/1");
        assertThat(stream.readExactly(1000)).hasSize(1000);
        closing.countDown();
        two.close();
        assertThatThrownBy(() -> stream.readAll(MUCH))
                .satisfies(e -> assertThat(((PeerException) e).code()).isEqualTo(PeerException.Code.RESET));
    }

    @Test
    void a_closing_connection_still_answers_pings_and_serves_no_new_streams() throws InterruptedException {
        CountDownLatch reads = new CountDownLatch(1);
        two.handle("/slow/1", stream -> {
            reads.await();
            read.add(stream.readAll(MUCH).length);
        });
        one.handle("/sink/1", stream -> {});
        Connection connection = connect();
        Stream stream = connection.open("/slow/1");
        stream.write(new byte[300_000]);
        stream.close();
        Connection theirs = two.connections().getFirst();
        connection.close();
        assertThat(theirs.ping(SOON)).isPositive();
        assertThatThrownBy(() -> theirs.open("/sink/1").readExactly(1))
                .as("it is spoken, only not on this connection")
                .satisfies(e -> assertThat(((PeerException) e).code()).isEqualTo(PeerException.Code.RESET));
        reads.countDown();
        assertThat(heard()).isEqualTo(300_000);
    }

    @Test
    void an_interrupted_thread_closes_in_order_and_stays_interrupted() throws InterruptedException {
        Stream stream = connect().open("/sink/1");
        stream.write(new byte[MUCH]);
        Thread.currentThread().interrupt();
        one.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(heard()).isEqualTo(MUCH);
    }
}
