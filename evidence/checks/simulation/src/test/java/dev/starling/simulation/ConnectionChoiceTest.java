package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.host.observe.PeerObserver;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.transport.TransportConnection;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.yamux.MultistreamMachine;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.sim.SimulatedWorld;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The choice of a connection for an application while another one opens, ends or is superseded. */
class ConnectionChoiceTest {
    private static final String ECHO = "/echo/1";
    private static final Duration TIMEOUT = ofSeconds(10);

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(10), ofMillis(10));
    private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer client = world.peer(options -> options.srp(false));
    private final HostConnection first = dial();

    @BeforeEach
    void serve() {
        server.handle(ECHO, stream -> stream.write(stream.readAll(99)));
    }

    @AfterEach
    void closeWorld() {
        Baseline.close(world);
    }

    private HostConnection dial() {
        Connection connection = client.dialNewConnection(server.addresses(), TIMEOUT);
        world.sleep(ofSeconds(1));
        return (HostConnection) connection;
    }

    private static void assertEchoes(Stream stream, Connection expected) {
        assertThat(stream.connection()).isSameAs(expected);
        stream.write(new byte[] {7});
        stream.closeWrite();
        assertThat(stream.readAll(99)).containsExactly(7);
    }

    private void assertFirstRefusesStreams() {
        assertThatThrownBy(() -> first.open(ECHO))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.CLOSED));
    }

    @Test
    void a_new_inbound_connection_replaces_the_last_choice() {
        Connection before = server.connect(client.peerId(), TIMEOUT);

        dial();

        assertThat(before.isOpen()).isTrue();
        assertThat(server.connect(client.peerId(), TIMEOUT)).isNotSameAs(before);
    }

    @Test
    void a_superseded_connection_keeps_its_streams_and_passes_new_ones_on() {
        Connection second = dial();
        Stream old = first.open(ECHO);

        InternalConnection.of(first).retire();

        assertEchoes(first.open(ECHO), second);
        assertEchoes(old, first);
        assertThat(InternalConnection.of(first)
                        .sendRequest(ECHO, new byte[] {7})
                        .readAll(99))
                .containsExactly(7);
    }

    @Test
    void a_stream_that_is_still_negotiating_is_passed_on() {
        Connection second = dial();
        Pending<Stream> opening = client.supplyAsync(() -> first.open("/unknown", ECHO), Stream::reset);
        world.sleep(ofMillis(5));

        InternalConnection.of(first).retire();

        assertEchoes(opening.await(TIMEOUT).orElseThrow(), second);
    }

    @Test
    void a_superseded_connection_without_a_successor_refuses_streams() {
        InternalConnection.of(first).retire();

        assertFirstRefusesStreams();
    }

    @Test
    void a_connection_that_the_application_has_closed_passes_nothing_on() {
        dial();
        first.close();

        assertFirstRefusesStreams();
    }

    @Test
    void a_connection_is_withdrawn_before_its_streams_fail() {
        Pending<Boolean> withdrawn = isWithdrawnWhenStreamEnds(List.of(ECHO));
        world.sleep(ofSeconds(1));

        first.loop().execute(() -> first.abort("test", "aborted by the test"));

        assertThat(withdrawn.await(TIMEOUT)).contains(true);
    }

    @Test
    void a_connection_is_withdrawn_before_its_pending_opens_fail() {
        Pending<Boolean> withdrawn = isWithdrawnWhenStreamEnds(List.of("/unknown", ECHO));

        first.loop().execute(() -> ((TransportConnection.Owner) first).feed(new ConnectionInput.EndBelow()));

        assertThat(withdrawn.await(TIMEOUT)).contains(true);
    }

    /** Checks in the stream's callback, which is the earliest time at which a woken thread could connect again. */
    private Pending<Boolean> isWithdrawnWhenStreamEnds(List<String> protocols) {
        List<Object> observed = new ArrayList<>();
        PeerObserver observer = (PeerObserver) Proxy.newProxyInstance(
                PeerObserver.class.getClassLoader(),
                new Class<?>[] {PeerObserver.class},
                (_, _, arguments) -> arguments != null && observed.add(arguments[0]));
        InternalPeer.of(client).observers().add(observer);
        Pending<Boolean> withdrawn = world.pending();
        // A responder serves as a machine that only waits.
        StreamUse<String> use = new StreamUse<>(
                MultistreamMachine.responder(_ -> false),
                (_, _) -> withdrawn.complete(
                        !first.isOpen() && observed.stream().anyMatch(SwarmInput.Leaving.class::isInstance)));
        first.loop().execute(() -> first.open(protocols, use));
        return withdrawn;
    }
}
