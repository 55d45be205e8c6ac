package dev.starling.internal.torrent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.utp.UtpCommand;
import dev.starling.internal.torrent.utp.UtpEvent;
import dev.starling.internal.torrent.utp.UtpMachine;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.sim.SimulatedWorld;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** BEP 29, in virtual time. */
class UtpTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(31);

    @AfterEach
    void close() {
        world.close();
    }

    /** One port, and what it has told. */
    private final class Port {
        final List<UtpEvent> news = new ArrayList<>();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        int stream;
        final DatagramRun<UtpCommand> run = world.newDatagramDriver()
                .open(new DatagramJob<>(
                        "port",
                        new UtpMachine(),
                        List.of(Endpoint.parse("0.0.0.0:6881")),
                        2_000,
                        this::told,
                        broken -> {
                            throw new AssertionError(broken);
                        }));

        Port() {
            run.begin();
        }

        private void told(UtpEvent event) {
            switch (event) {
                case UtpEvent.Opened opened -> stream = opened.stream();
                case UtpEvent.Received more -> received.writeBytes(more.data());
                case UtpEvent.Sent sent -> {}
                case UtpEvent.Ended ended -> news.add(ended);
                case UtpEvent.Closed closed -> news.add(closed);
            }
        }
    }

    private static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        new SplittableRandom(count).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.02, 0.1})
    void all_arrives_in_order_both_ways_whatever_is_lost(double loss) {
        world.latency(Duration.ofMillis(10), Duration.ofMillis(30))
                .jitter(Duration.ofMillis(8))
                .loss(loss);
        Port a = new Port();
        Port b = new Port();
        byte[] forth = bytes(700_000);
        byte[] back = bytes(50_000);
        a.run.command(new UtpCommand.Dial(1, b.run.local(0)));
        a.run.command(new UtpCommand.Write(1, forth));
        a.run.command(new UtpCommand.Finish(1));
        world.runUntil(() -> b.stream != 0, Duration.ofSeconds(20));
        b.run.command(new UtpCommand.Write(b.stream, back));
        b.run.command(new UtpCommand.Finish(b.stream));
        world.runUntil(() -> !a.news.isEmpty() && b.news.size() > 1, Duration.ofMinutes(10));

        assertThat(b.received.toByteArray()).isEqualTo(forth);
        assertThat(a.received.toByteArray()).isEqualTo(back);
        assertThat(a.news).first().isEqualTo(new UtpEvent.Ended(1));
        assertThat(b.news).last().isEqualTo(new UtpEvent.Closed(b.stream, "finished"));
    }

    @Test
    void a_line_is_filled_and_its_queue_is_not() {
        // 20 Mbit/s with room for a second: TCP would fill it.
        world.latency(Duration.ofMillis(20), Duration.ofMillis(20)).bandwidth(20_000_000, 2_500_000);
        Port a = new Port();
        Port b = new Port();
        byte[] forth = bytes(20_000_000);
        a.run.command(new UtpCommand.Dial(1, b.run.local(0)));
        a.run.command(new UtpCommand.Write(1, forth));
        Duration began = world.elapsed();
        world.runUntil(() -> b.received.size() == forth.length, Duration.ofMinutes(2));

        // 8 seconds at full speed.
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(11));
    }

    @Test
    void nobody_there_is_told_in_time() {
        Port a = new Port();
        a.run.command(new UtpCommand.Dial(1, Endpoint.parse("203.0.113.9:1")));
        world.run(Duration.ofSeconds(20));

        assertThat(a.news).containsExactly(new UtpEvent.Closed(1, "timeout"));
    }
}
