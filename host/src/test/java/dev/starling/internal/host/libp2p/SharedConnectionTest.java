package dev.starling.internal.host.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.libp2p.identify.IdentifyReceiver;
import dev.starling.internal.libp2p.ping.PingResponder;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.testing.Eventually;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many who use one connection at once: requests, pings, writers of one stream, and news of what the host speaks. */
@Timeout(60)
class SharedConnectionTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final MemoryNet net = new MemoryNet();
    private final Libp2pHost one = net.host(1);
    private final Libp2pHost two = net.host(2);

    @AfterEach
    void nothing_failed_on_the_way() {
        net.close();
        assertThat(net.failures()).isEmpty();
    }

    private Connection connect() {
        return one.connect(Optional.empty(), two.addresses(), false, SOON);
    }

    /** So many threads at once; what they threw. */
    private static List<Throwable> atOnce(int count, Runnable body) throws InterruptedException {
        ConcurrentLinkedQueue<Throwable> thrown = new ConcurrentLinkedQueue<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            threads.add(Thread.ofVirtual().start(() -> {
                try {
                    body.run();
                } catch (RuntimeException e) {
                    thrown.add(e);
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return List.copyOf(thrown);
    }

    @Test
    @Tag("system")
    void more_requests_than_streams_may_be_open_are_all_answered() throws InterruptedException {
        AtomicInteger served = new AtomicInteger();
        CountDownLatch full = new CountDownLatch(256);
        two.handle("/slow/1", stream -> {
            full.countDown();
            full.await();
            stream.write(stream.readAll(99));
            served.incrementAndGet();
        });
        Connection connection = connect();
        List<Throwable> thrown = atOnce(900, () -> {
            try (Stream stream = connection.open("/slow/1")) {
                stream.write(new byte[3]);
                stream.closeWrite();
                stream.readExactly(3);
            }
        });
        assertThat(thrown).isEmpty();
        assertThat(served).hasValue(900);
    }

    /** The MUST of ping/ping.md; js-libp2p accepts two, rust-libp2p drops the older one. */
    @Test
    void pings_take_turns_on_one_stream() throws InterruptedException {
        AtomicInteger open = new AtomicInteger();
        AtomicInteger opened = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        two.serve(PingResponder.PROTOCOL, new InboundStreamHandler.NonBlocking(connection -> {
            opened.incrementAndGet();
            most.accumulateAndGet(open.incrementAndGet(), Math::max);
            return new StreamUse<>(new PingResponder(), atEnd(open::decrementAndGet));
        }));
        Connection connection = connect();
        assertThat(atOnce(50, () -> assertThat(connection.ping(SOON)).isPositive()))
                .isEmpty();
        assertThat(most).hasValue(1);
        assertThat(opened).hasValueLessThan(50);
        Eventually.holds(() -> open.get() == 0);
        assertThat(connection.ping(SOON)).isPositive();
    }

    @Test
    void other_bytes_than_those_that_were_sent_are_no_answer_to_a_ping() {
        two.serve(
                PingResponder.PROTOCOL,
                new InboundStreamHandler.NonBlocking(connection -> new StreamUse<>(new FlippedBit(), atEnd(() -> {}))));
        Connection connection = connect();
        assertThatThrownBy(() -> connection.ping(SOON))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("other bytes");
    }

    /** Answers with one bit changed. */
    private static final class FlippedBit implements Machine<LayerInput, LayerOutput<Void>> {
        @Override
        public void handle(LayerInput input, Env<? super LayerOutput<Void>> env) {
            if (input instanceof LayerInput.FromBelow(ByteBuffer data)) {
                byte[] answer = new byte[data.remaining()];
                data.get(answer);
                answer[answer.length - 1] ^= 1;
                env.out(new LayerOutput.Down<>(ByteBuffer.wrap(answer)));
            }
        }
    }

    private static <R> StreamUse.Result<R> atEnd(Runnable action) {
        return (code, reason) -> action.run();
    }

    /** js-libp2p accepts one push at a time and resets the others. */
    @Test
    void protocols_that_come_and_go_are_pushed_one_after_another_until_the_latest_is_known() {
        AtomicInteger open = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        ConcurrentLinkedQueue<List<String>> heard = new ConcurrentLinkedQueue<>();
        one.serve(IdentifyMessage.PUSH_PROTOCOL, new InboundStreamHandler.NonBlocking(connection -> {
            most.accumulateAndGet(open.incrementAndGet(), Math::max);
            return new StreamUse<>(new IdentifyReceiver(), new StreamUse.Result<IdentifyMessage>() {
                @Override
                public void ready(IdentifyMessage message) {
                    heard.add(message.protocols());
                }

                @Override
                public void ended(String code, String reason) {
                    open.decrementAndGet();
                }
            });
        }));
        Connection connection = connect();
        for (int i = 0; i < 20; i++) {
            two.handle("/app/" + i, stream -> {});
        }
        // What is handled by now may have been told without a push.
        connection.identified().await(SOON);
        for (int i = 20; i < 40; i++) {
            two.handle("/app/" + i, stream -> {});
        }
        Eventually.holds(() -> heard.stream().anyMatch(protocols -> protocols.contains("/app/39")));
        assertThat(most).hasValue(1);
        assertThat(heard).hasSizeLessThan(40);
    }

    @Test
    @Tag("system")
    void a_push_that_was_refused_is_made_again() {
        AtomicInteger asked = new AtomicInteger();
        ConcurrentLinkedQueue<List<String>> heard = new ConcurrentLinkedQueue<>();
        one.serve(IdentifyMessage.PUSH_PROTOCOL, new InboundStreamHandler.Blocking(stream -> {
            if (asked.incrementAndGet() <= 2) {
                stream.reset();
            } else {
                heard.add(List.of(new String(stream.readAll(9999), java.nio.charset.StandardCharsets.ISO_8859_1)));
            }
        }));
        connect().identified().await(SOON);
        Eventually.holds(() -> !two.connections().isEmpty()
                && two.connections().getFirst().identified().isDone());
        two.handle("/app/late", stream -> {});
        Eventually.holds(() -> heard.stream().anyMatch(text -> text.getFirst().contains("/app/late")));
    }

    /** As long as there is credit, a piece lies whole between those of others. */
    @Test
    @Tag("system")
    void large_pieces_of_two_writers_do_not_mix() throws InterruptedException {
        two.handle("/sink/1", stream -> {
            byte[] all = stream.readAll(1 << 20);
            int changes = 0;
            for (int i = 1; i < all.length; i++) {
                changes += all[i] == all[i - 1] ? 0 : 1;
            }
            stream.write(new byte[] {(byte) Math.min(changes, 99)});
        });
        Connection connection = connect();
        for (int round = 0; round < 200; round++) {
            Stream stream = connection.open("/sink/1");
            AtomicInteger writers = new AtomicInteger();
            CountDownLatch both = new CountDownLatch(2);
            assertThat(atOnce(2, () -> {
                        byte[] piece = new byte[100_000];
                        Arrays.fill(piece, (byte) writers.incrementAndGet());
                        both.countDown();
                        while (both.getCount() > 0) {
                            Thread.onSpinWait();
                        }
                        stream.write(piece);
                    }))
                    .isEmpty();
            stream.closeWrite();
            assertThat(stream.readExactly(1)).containsExactly(1);
            stream.close();
        }
    }
}
