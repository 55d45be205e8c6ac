package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The end of QUIC streams and connections, in a strict world with a round trip of 40 ms. */
final class QuicClosingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration BRIEFLY = Duration.ofMillis(500);
    private static final String PROTOCOL = "/test/1";

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(Duration.ofMillis(20), Duration.ofMillis(20));
    private final List<String> closeCodes = new ArrayList<>();
    private final Peer server = peer();
    private final Peer client = peer();
    private final Pending<Integer> received = world.pending();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer peer() {
        return world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/udp/0/quic-v1")
                .onConnection(event -> {
                    if (event instanceof ConnectionEvent.Closed closed) {
                        closeCodes.add(closed.code());
                    }
                }));
    }

    private Stream open() {
        Stream stream = client.open(server.addresses().getFirst(), PROTOCOL);
        stream.timeout(TIMEOUT);
        stream.write(new byte[1]);
        world.run(BRIEFLY);
        return stream;
    }

    /** Opens a stream whose server sends its FIN at once, and then counts what it reads. */
    private Stream openSink() {
        server.handle(PROTOCOL, stream -> {
            stream.closeWrite();
            try {
                received.complete(stream.readAll(1 << 20).length);
            } catch (PeerException failure) {
                received.fail(failure);
            }
        });
        return open();
    }

    private static void assertReset(Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        PeerException.class,
                        failure -> assertThat(failure.code()).isEqualTo(PeerException.Code.RESET));
    }

    @Test
    void an_abort_is_sent_although_the_congestion_window_is_full() {
        Stream stream = openSink();
        world.host(server).blockTo(world.host(client), TIMEOUT);
        stream.write(new byte[60_000]);
        world.run(BRIEFLY);
        HostConnection connection = (HostConnection) stream.connection();
        connection.loop().execute(() -> connection.abort("cancelled", "the user has cancelled"));
        world.run(Duration.ofMillis(30));
        assertThat(server.connections()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    void a_graceful_close_waits_for_a_lost_last_packet_although_earlier_ones_are_acknowledged(int lastBytes) {
        Stream stream = openSink();
        stream.write(new byte[2999]);
        world.run(Duration.ofMillis(25));
        world.host(client).blockTo(world.host(server), BRIEFLY);
        stream.write(new byte[lastBytes]);
        stream.close();
        stream.connection().close();
        assertThat(received.await(TIMEOUT)).contains(3000 + lastBytes);
    }

    @Test
    void a_fin_leaves_an_idle_connection_at_once() {
        openSink().closeWrite();
        assertThat(received.await(Duration.ofMillis(25))).contains(1);
    }

    @Test
    void a_write_fails_when_the_server_responds_early_and_stops_reading() {
        server.handle(PROTOCOL, stream -> stream.write(stream.readExactly(50)));
        Stream stream = open();
        assertReset(() -> stream.write(new byte[16 << 20]));
        assertThat(stream.readExactly(50)).hasSize(50);
    }

    @Test
    void stop_sending_from_starling_resets_an_idle_writer_that_has_received_the_fin() {
        server.handle(PROTOCOL, stream -> {
            stream.closeWrite();
            world.sleep(Duration.ofMillis(200));
            stream.reset();
        });
        Stream stream = open();
        assertReset(() -> stream.write(new byte[1]));
    }

    @Test
    void an_idle_connection_lasts_until_its_path_fails() {
        openSink();
        world.run(TIMEOUT);
        closeCodes.clear(); // These belong to the dial-backs of AutoNAT.
        world.run(Duration.ofSeconds(100));
        assertThat(closeCodes).isEmpty();
        world.loss(1);
        world.run(Duration.ofSeconds(60));
        assertThat(closeCodes).containsExactly("timeout", "timeout");
    }

    @Test
    void a_finished_stream_returns_the_growth_of_its_window() {
        Stream stream = openSink();
        ByteBudget windows = InternalHost.of(ProtocolHost.of(server)).budgets().get(HeapBudgets.Use.WINDOWS);
        stream.write(new byte[900_000]);
        assertThat(windows.usedBytes()).isPositive();
        stream.close();
        world.run(Duration.ofSeconds(5));
        assertThat(windows.usedBytes()).isZero();
    }
}
