package dev.starling.reach;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.libp2p.dcutr.HolePunchPlan;
import dev.starling.internal.libp2p.dcutr.HolePunchStream;
import dev.starling.peer.Connection;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** DCUtR as the only means of getting a direct connection. */
final class HolePuncherTest {
    private static final PeerId PEER = ScriptedHost.peer(1);
    private static final Multiaddr CIRCUIT =
            Multiaddr.parse("/ip4/11.0.0.1/tcp/4001/p2p/" + ScriptedHost.peer(2) + "/p2p-circuit/p2p/" + PEER);
    private static final Multiaddr OWN = Multiaddr.parse("/ip4/11.0.1.1/tcp/4001");
    private static final Multiaddr REMOTE = Multiaddr.parse("/ip4/11.0.2.1/tcp/4001");
    private static final HolePunchPlan PLAN = new HolePunchPlan(List.of(REMOTE), 0);
    private static final Duration ATTEMPT = ofSeconds(6);

    private final ScriptedHost host = new ScriptedHost();
    private final PathTracker paths = host.add(new PathTracker());
    private final HolePuncher puncher = host.add(new HolePuncher(new ObservedAddresses(), paths));

    HolePuncherTest() {
        host.publicAddresses.add(OWN);
    }

    private ScriptedConnection acceptCircuit(Multiaddr... listening) {
        return host.open(CIRCUIT, /* outbound= */ false, List.of(listening), HolePunchStream.PROTOCOL);
    }

    private ScriptedConnection dialCircuit() {
        return host.open(CIRCUIT, /* outbound= */ true, List.of(), HolePunchStream.PROTOCOL);
    }

    private ScriptedConnection openDirect() {
        return host.open(REMOTE.withPeerId(PEER), /* outbound= */ false, List.of());
    }

    private StreamUse<?> serve(ScriptedConnection connection) {
        return Objects.requireNonNull(puncher.serves().get(HolePunchStream.PROTOCOL))
                .serve(connection.api);
    }

    /** Plays an initiator that asks the host to dial it. */
    private void requestPunch(ScriptedConnection connection) {
        connection.streams.addFirst(serve(connection));
        connection.respond(PLAN);
    }

    /** Returns the addresses in the CONNECT message with which the host responds to an initiator. */
    private List<Multiaddr> offeredOn(ScriptedConnection connection) {
        HolePunchStream initiator = HolePunchStream.initiator(List.of(REMOTE));
        HolePunchStream responder = HolePunchStream.class.cast(serve(connection).machine());
        List<Multiaddr> offered = new ArrayList<>();
        feed(initiator, responder, new LayerInput.Begin(), offered);
        host.loop.runDue();
        offered.remove(REMOTE);
        return offered;
    }

    private void feed(HolePunchStream stream, HolePunchStream other, LayerInput input, List<Multiaddr> received) {
        stream.handle(input, new LoopEnv<LayerOutput<HolePunchPlan>>(host.loop, output -> {
            if (output instanceof LayerOutput.Down<HolePunchPlan>(ByteBuffer data)) {
                host.loop.execute(() -> feed(other, stream, new LayerInput.FromBelow(data), received));
            } else if (output instanceof LayerOutput.Ready<HolePunchPlan>(HolePunchPlan plan)) {
                received.addAll(plan.addresses());
            }
        }));
    }

    @Test
    void only_the_dialer_of_a_circuit_offers_its_addresses_and_dials_on_request() {
        assertThat(offeredOn(dialCircuit())).containsExactly(OWN);
        for (ScriptedConnection other : List.of(acceptCircuit(), openDirect())) {
            assertThat(offeredOn(other)).isEmpty();
            requestPunch(other);
        }
        assertThat(host.dials).isEmpty();
    }

    @Test
    void an_attempt_that_fails_beside_a_responding_direct_connection_shows_no_obstacle() {
        dialCircuit();
        ScriptedConnection direct = openDirect();
        paths.obstructed(PEER, "no datagram has got through");
        host.loop.runDue();
        assertThat(paths.obstacle(PEER)).isNull();

        InternalConnection.of(direct.api).activityMonitor().silent(true);
        paths.obstructed(PEER, "no datagram has got through");
        host.loop.runDue();
        assertThat(paths.obstacle(PEER)).isEqualTo("no datagram has got through");
    }

    @Test
    void a_responder_has_one_dial_for_each_peer_and_records_its_success() {
        ScriptedConnection circuit = dialCircuit();
        requestPunch(circuit);
        requestPunch(circuit);
        assertThat(host.dials).extracting(ScriptedHost.Dial::addresses).containsExactly(List.of(REMOTE));
        ScriptedConnection direct = openDirect();
        assertThat(paths.directPath(PEER)).isEqualTo(PathKind.TCP_OPEN);
        host.dials.removeFirst().answer().connected(direct.api);
        assertThat(host.counted).containsExactly("punch-answered", "punch-answered", "punch-dialed");

        host.open(Multiaddr.parse("/ip4/11.0.2.1/udp/4001/quic-v1/p2p/" + PEER), /* outbound= */ false, List.of());
        assertThat(paths.directPath(PEER))
                .as("a later connection is no hole punch")
                .isEqualTo(PathKind.TCP_OPEN);
    }

    @Test
    void a_connection_after_a_failed_punch_does_not_count_as_punched() {
        requestPunch(dialCircuit());
        host.dials.removeFirst().fail();
        openDirect();
        assertThat(paths.directPath(PEER)).isEqualTo(PathKind.DIALED);
        assertThat(host.counted).containsExactly("punch-answered", "punch-dialed-failed");
    }

    @Test
    void a_peer_cannot_make_the_host_dial_a_silent_address_without_end() {
        ScriptedConnection circuit = dialCircuit();
        for (int attempt = 0; attempt < 32; attempt++) {
            requestPunch(circuit);
            host.dials.removeFirst().fail();
        }
        requestPunch(circuit);
        assertThat(host.dials).isEmpty();
        assertThat(host.counted).containsOnlyOnce("punch-place-spared");

        host.close(openDirect());
        requestPunch(circuit);
        assertThat(host.dials).as("the dials after the address has answered").hasSize(1);
    }

    @Test
    void a_peer_with_a_reachable_address_needs_no_punch() {
        ScriptedConnection circuit = acceptCircuit(REMOTE);
        host.dials.removeFirst().answer().connected(openDirect().api);
        host.loop.run(ofMinutes(1));
        assertThat(circuit.streams).isEmpty();
        assertThat(host.counted).containsExactly("punch-not-needed");
    }

    @Test
    void an_address_that_a_peer_announces_later_is_dialed_once() {
        ScriptedConnection circuit = acceptCircuit();
        Connection.Identified push =
                new Connection.Identified(ScriptedHost.identify(List.of(REMOTE)), /* recordVerified= */ false);
        puncher.identified(circuit.api, push);
        puncher.identified(circuit.api, push);
        host.loop.runDue();
        assertThat(host.dials).extracting(ScriptedHost.Dial::addresses).containsExactly(List.of(REMOTE));
        assertThat(circuit.streams).as("the hole punches").hasSize(1);
    }

    @Test
    void a_plain_dial_has_a_head_start_of_one_second() {
        ScriptedConnection circuit = acceptCircuit(REMOTE);
        host.loop.run(ofMillis(999));
        assertThat(circuit.streams).isEmpty();
        host.loop.run(ofMillis(1));
        assertThat(circuit.streams).hasSize(1);
    }

    @Test
    void a_failed_plain_dial_starts_one_punch_at_once() {
        ScriptedConnection circuit = acceptCircuit(REMOTE);
        host.dials.removeFirst().fail();
        host.loop.runDue();
        assertThat(circuit.streams).hasSize(1);
        host.loop.run(ofSeconds(2));
        assertThat(circuit.streams).hasSize(1);
    }

    @Test
    void an_initiator_makes_three_attempts_and_then_backs_off() {
        ScriptedConnection circuit = acceptCircuit();
        for (int attempt = 0; attempt < 3; attempt++) {
            circuit.respond(PLAN);
            host.loop.run(ATTEMPT.minusMillis(1));
            assertThat(host.acceptedPunches).containsExactly(REMOTE);
            assertThat(circuit.streams).isEmpty();
            host.loop.run(ofMillis(1));
            assertThat(host.acceptedPunches).isEmpty();
        }
        assertThat(host.counted).containsExactly("punch-given-up");
        host.loop.run(ofSeconds(9));
        assertThat(circuit.streams).isEmpty();
        host.loop.run(ofSeconds(1));
        assertThat(circuit.streams).hasSize(1);
    }

    @Test
    void an_initiator_repeats_an_attempt_whose_stream_has_failed() {
        ScriptedConnection circuit = acceptCircuit();
        circuit.endStream("timeout");
        assertThat(host.counted).containsExactly("timeout");
        host.loop.run(ofSeconds(10));
        assertThat(circuit.streams).hasSize(1);
    }

    @Test
    void a_connection_after_a_retry_whose_stream_has_failed_does_not_count_as_punched() {
        ScriptedConnection circuit = acceptCircuit();
        circuit.respond(PLAN);
        host.loop.run(ATTEMPT);
        circuit.endStream("timeout");
        openDirect();
        assertThat(paths.directPath(PEER)).isEqualTo(PathKind.DIALED);
    }

    @Test
    void an_initiator_stops_after_a_success_and_starts_again_when_the_direct_connection_closes() {
        ScriptedConnection circuit = acceptCircuit();
        circuit.respond(PLAN);
        ScriptedConnection direct = openDirect();
        host.loop.run(ofMinutes(1));
        assertThat(paths.directPath(PEER)).isEqualTo(PathKind.TCP_OPEN);
        assertThat(host.counted).containsExactly("punch-done");
        assertThat(circuit.streams).isEmpty();
        host.close(direct);
        assertThat(circuit.streams).hasSize(1);
    }
}
