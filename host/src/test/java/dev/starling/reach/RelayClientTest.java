package dev.starling.reach;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.libp2p.autonat.AutoNatV1Stream;
import dev.starling.internal.libp2p.autonat.DialBackResult;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.internal.libp2p.relay.RelayMessage;
import dev.starling.internal.libp2p.relay.Reservation;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.Listening;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The reservations and the dials of a relay client, without the bootstrap dialer or a probe that could repair them. */
final class RelayClientTest {
    private static final Multiaddr RELAY = relay(1);
    private static final Multiaddr CIRCUIT = RELAY.encapsulate(RelayClient.ANYWHERE);
    private static final Multiaddr OWN = Multiaddr.parse("/ip4/11.0.9.1/tcp/4001");
    private static final RelayMessage GRANTED =
            RelayMessage.granted(new Reservation(Integer.MAX_VALUE, List.of(), Optional.empty()), CircuitLimit.NONE);
    private static final String REFUSED = "relay-reservation-refused";

    private final ScriptedHost host = new ScriptedHost();
    private final RelayClient client =
            host.add(new RelayClient(new RelayAssistedPunch(new PathTracker()), /* reserves= */ true));
    private final List<String> failures = new ArrayList<>();

    RelayClientTest() {
        Liveness.of(host.api);
        client.setAutoNat(host.add(new AutoNatClient(new ObservedAddresses(), List::of, client::reachabilityChanged)));
    }

    private static Multiaddr relay(int number) {
        return Multiaddr.parse("/ip4/11.0." + number + ".1/tcp/4001/p2p/" + ScriptedHost.peer(number));
    }

    private static LinkHandler unexpected(Link link) {
        throw new AssertionError("no circuit should open: " + link);
    }

    private ScriptedConnection connect(Multiaddr relay) {
        return host.open(relay, /* outbound= */ true, List.of(), RelayCodec.HOP.protocol());
    }

    /** Completes the dial that the client has begun. */
    private ScriptedConnection completeDial() {
        ScriptedConnection relay = connect(RELAY);
        host.dials.removeFirst().answer().connected(relay.api);
        host.loop.runDue();
        return relay;
    }

    private Listening listen() {
        Listening listening = client.listen(CIRCUIT, RelayClientTest::unexpected);
        host.loop.runDue();
        return listening;
    }

    private Dialing dialThrough(Multiaddr relay) {
        Dialing dialing = client.dial(
                relay.encapsulate(RelayClient.ANYWHERE).withPeerId(ScriptedHost.peer(7)),
                RelayClientTest::unexpected,
                (code, reason) -> failures.add(code));
        host.loop.runDue();
        return dialing;
    }

    private void testAddress(DialBackResult.Outcome outcome) {
        ScriptedConnection server = host.open(relay(8), /* outbound= */ true, List.of(), AutoNatV1Stream.PROTOCOL);
        host.loop.run(ofSeconds(1));
        server.respond(new DialBackResult(outcome, Optional.of(OWN)));
    }

    @Test
    void a_host_keeps_its_reservation_until_autonat_has_confirmed_its_address() {
        host.publicAddresses.add(OWN);
        ScriptedConnection relay = host.open(
                RELAY, /* outbound= */ true, List.of(), RelayCodec.HOP.protocol(), StarlingPeers.PROBE_PROTOCOL);
        relay.answerProbe();
        relay.respond(GRANTED);
        assertThat(host.advertised()).containsExactly(CIRCUIT);
        assertThat(host.protectedPeers).containsExactly(relay.api.remote());

        testAddress(DialBackResult.Outcome.REACHED);
        host.loop.run(ofHours(1));
        assertThat(host.advertised()).isEmpty();
        assertThat(host.protectedPeers).isEmpty();
        assertThat(relay.streams).as("renewals").isEmpty();
        assertThat(relay.probes).hasSize(1);
    }

    @Test
    void an_untested_address_counts_as_reachable_until_autonat_refutes_it() {
        assertThat(client.makesReachable()).isFalse();
        host.publicAddresses.add(OWN);
        assertThat(client.makesReachable()).isTrue();
        testAddress(DialBackResult.Outcome.UNREACHABLE);
        assertThat(client.makesReachable()).isFalse();
    }

    @Test
    void a_reservation_is_renewed_after_half_an_hour_even_if_it_claims_to_last_longer() {
        ScriptedConnection relay = connect(RELAY);
        relay.respond(GRANTED);
        host.loop.run(ofMinutes(29));
        assertThat(relay.streams).isEmpty();
        host.loop.run(ofMinutes(1));
        assertThat(relay.streams).hasSize(1);
    }

    @Test
    void an_idle_connection_with_a_reservation_gets_keep_alives() {
        ScriptedConnection relay = host.open(
                RELAY, /* outbound= */ true, List.of(), RelayCodec.HOP.protocol(), StarlingPeers.PROBE_PROTOCOL);
        relay.answerProbe();
        relay.respond(GRANTED);
        host.loop.run(ofSeconds(19));
        assertThat(relay.probes).hasSize(1);
        host.loop.run(ofSeconds(1));
        assertThat(relay.probes).hasSize(2);
    }

    @Test
    void a_new_connection_takes_over_a_reservation_only_from_one_that_is_closing() {
        ScriptedConnection first = connect(RELAY);
        first.respond(GRANTED);
        assertThat(connect(RELAY).streams).isEmpty();
        first.open = false;
        assertThat(connect(RELAY).streams).hasSize(1);
    }

    @Test
    void a_waiting_relay_takes_the_place_of_one_that_refuses() {
        ScriptedConnection full = connect(RELAY);
        connect(relay(2)).respond(GRANTED);
        ScriptedConnection third = connect(relay(3));
        assertThat(third.streams).isEmpty();
        full.endStream(REFUSED);
        third.respond(GRANTED);
        host.loop.run(ofMinutes(1));
        assertThat(host.advertised()).hasSize(2);
        assertThat(full.streams).isEmpty();
    }

    @Test
    void a_relay_that_refuses_four_times_is_left_alone_for_five_minutes() {
        ScriptedConnection relay = connect(RELAY);
        for (int attempt = 0; attempt < 4; attempt++) {
            relay.endStream(REFUSED);
            host.loop.run(ofSeconds(10));
        }
        host.loop.run(ofMinutes(4));
        assertThat(relay.streams).isEmpty();
        host.loop.run(ofMinutes(1));
        assertThat(relay.streams).hasSize(1);
    }

    @Test
    void a_configured_relay_is_asked_until_it_grants_and_each_refusal_is_counted() {
        listen();
        assertThat(host.dials.getFirst().addresses()).containsExactly(RELAY);
        ScriptedConnection relay = completeDial();
        for (int attempt = 0; attempt < 10; attempt++) {
            relay.endStream(REFUSED);
            host.loop.run(ofSeconds(75));
        }
        assertThat(host.counted).hasSize(10).containsOnly(REFUSED);
        assertThat(host.logged.getFirst()).contains("grants no reservation", "the reason for " + REFUSED);
        relay.respond(GRANTED);
        host.loop.run(ofMinutes(10));
        assertThat(host.advertised()).containsExactly(CIRCUIT);
        assertThat(host.logged.getLast()).contains("has granted a reservation");
    }

    @Test
    void a_lost_reservation_is_withdrawn_reported_and_requested_again() {
        ScriptedConnection relay = connect(RELAY);
        relay.respond(GRANTED);
        host.loop.run(ofMinutes(1));
        host.close(relay);
        assertThat(host.advertised()).isEmpty();
        host.loop.run(ofMillis(200));
        assertThat(host.dials).hasSize(1);
        host.loop.run(ofSeconds(10));
        assertThat(host.logged).singleElement().asString().contains("was lost");
        completeDial().respond(GRANTED);
        assertThat(host.advertised()).containsExactly(CIRCUIT);
    }

    @Test
    void closing_a_listener_ends_its_dials_and_its_warnings() {
        Listening listening = listen();
        host.dials.removeFirst().fail();
        listening.close();
        host.loop.run(ofMinutes(5));
        assertThat(host.dials).isEmpty();
        assertThat(host.logged).isEmpty();
    }

    @Test
    void a_failed_dial_tells_a_silent_relay_from_one_that_refuses_the_connection() {
        for (Duration delay : List.of(ofSeconds(1), ofSeconds(15))) {
            dialThrough(RELAY);
            host.loop.run(delay);
            host.dials.removeFirst().fail();
        }
        assertThat(failures).containsExactly("relay-unreachable", "relay-timeout");
    }

    @Test
    void a_cancelled_dial_reports_no_failure() {
        dialThrough(RELAY).cancel();
        host.dials.removeFirst().fail();
        assertThat(failures).isEmpty();
    }

    @Test
    void a_relay_behind_another_relay_is_not_used() {
        connect(relay(2).encapsulate(RelayClient.ANYWHERE).withPeerId(ScriptedHost.peer(1)));
        dialThrough(RELAY);
        assertThat(failures).containsExactly("relay-relayed");
    }

    @Test
    void the_host_name_of_a_relay_is_resolved_as_untrusted() {
        dialThrough(Multiaddr.parse("/dns4/relay.example/tcp/4001/p2p/" + ScriptedHost.peer(1)));
        dialThrough(RELAY);
        assertThat(host.dials).extracting(ScriptedHost.Dial::method).containsExactly("connectUntrusted", "connect");
    }
}
