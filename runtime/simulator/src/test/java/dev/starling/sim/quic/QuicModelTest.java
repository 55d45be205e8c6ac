package dev.starling.sim.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the QUIC model on paths that the conformance suite does not have. */
final class QuicModelTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration ONE_WAY = Duration.ofMillis(50);
    private static final String ECHO = "/echo/1.0.0";

    private final SimulatedWorld world = SimulatedWorld.seeded(1).strict().latency(ONE_WAY, ONE_WAY);
    private final Peer ann = peer();
    private final Peer ben = peer();

    private Peer peer() {
        Peer peer = world.peer(options -> options.listen("/ip4/0.0.0.0/udp/4001/quic-v1")
                .yamux(config -> config.streams(config.streams().inboundMax(16))));
        peer.handle(ECHO, stream -> stream.write(stream.readAll(4 << 20)));
        return peer;
    }

    @AfterEach
    void close() {
        world.close();
    }

    private Pending<Boolean> echo(Peer from, Peer to, int bytes) {
        Pending<Boolean> intact = world.pending();
        byte[] data = new byte[bytes];
        world.random().nextBytes(data);
        world.spawn("echo", () -> {
            try (Stream stream = from.open(to.addresses().getFirst(), TIMEOUT, ECHO)) {
                stream.write(data);
                stream.closeWrite();
                intact.complete(Arrays.equals(stream.readAll(bytes), data));
            }
        });
        return intact;
    }

    @Test
    void a_dial_takes_one_round_trip() {
        ann.connect(ben.addresses(), TIMEOUT);
        assertThat(world.elapsed()).isEqualTo(ONE_WAY.multipliedBy(2));
    }

    @Test
    void simultaneous_dials_between_two_ports_both_succeed() {
        Pending<Boolean> first = echo(ann, ben, 10);
        assertThat(echo(ben, ann, 10).await(TIMEOUT)).contains(true);
        assertThat(first.await(TIMEOUT)).contains(true);
    }

    @Test
    void streams_beyond_the_remote_limit_wait_instead_of_failing() {
        assertThat(IntStream.range(0, 50).mapToObj(i -> echo(ann, ben, 1000)).toList())
                .allSatisfy(one -> assertThat(one.await(TIMEOUT)).contains(true));
    }

    @Test
    void more_than_a_window_arrives_intact_despite_loss_and_reordering() {
        world.loss(0.01).jitter(Duration.ofMillis(20));
        assertThat(echo(ann, ben, 2 << 20).await(TIMEOUT)).contains(true);
    }
}
