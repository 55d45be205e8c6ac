package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.reach.Connectivity;
import dev.starling.reach.PathKind;
import dev.starling.reach.RelayService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two homes that are connected over a relay become direct over UDP: by DCUtR, and through NATs that it does not pass. */
final class WaysOfHostsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final RelayLimits LIMITS = RelayLimits.DEFAULT.circuit(CircuitLimit.NONE);

    private final SimulatedWorld world = SimulatedWorld.seeded(5).latency(Duration.ofMillis(25), Duration.ofMillis(25));

    /** Until they were connected directly. */
    private Duration took = Duration.ZERO;

    private Optional<String> whyRelayed = Optional.empty();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer relay(HostProtocol service) {
        return world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .listen("/ip4/0.0.0.0/udp/4001/quic-v1")
                .protocol(service));
    }

    private Peer home(NatKind nat, Peer relay) {
        world.nextNat(nat);
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/udp/4001/quic-v1");
            relay.addresses().forEach(address -> options.bootstrap(address.toString()));
        });
    }

    private static Optional<Connection> direct(Peer peer, Peer other) {
        return peer.connections().stream()
                .filter(one -> one.remote().equals(other.peerId()) && !one.relayed())
                .findFirst();
    }

    /** How they are connected in the end. */
    private PathKind meet(NatKind called, NatKind caller, HostProtocol service) {
        Peer relay = relay(service);
        Peer one = home(called, relay);
        Peer two = home(caller, relay);
        world.run(Duration.ofSeconds(3));
        Duration asked = world.elapsed();
        Connection first = two.connect(List.of(Multiaddr.parse("/p2p/" + one.peerId())), SOON);
        world.runUntil(() -> direct(two, one).isPresent(), SOON);
        took = world.elapsed().minus(asked);
        world.run(Duration.ofMillis(200));
        whyRelayed = Connectivity.whyRelayed(two, first);
        return Connectivity.pathKind(two, direct(two, one).orElse(first));
    }

    @ParameterizedTest
    @CsvSource({
        "SYM, SYMSEQ, this side is at [0-9.]+ behind .* sequential ports. the other at [0-9.]+ behind .* random ports",
        "PRC, BLOCKED, UDP is blocked between this side",
        "BLOCKED, PRC, UDP is blocked between the other side"
    })
    void who_stays_relayed_is_told_why_and_what_helps(NatKind called, NatKind caller, String why) {
        meet(called, caller, new RelayService(LIMITS));
        assertThat(whyRelayed.orElseThrow()).containsPattern(why).contains("PeerOptions.mapPorts");
    }

    @Test
    void a_relay_that_is_asked_twice_on_one_stream_answers_once() {
        Peer relay = relay(new RelayService(LIMITS));
        Peer asker = world.peer(options -> options.srp(false));
        try (var stream = asker.open(relay.addresses().getFirst(), "/starling/witness/1.0.0")) {
            stream.write(new byte[] {0, 0});
            byte[] answer = stream.readAll(100);
            assertThat(answer).hasSize(1 + answer[0]);
        }
    }

    @Test
    void with_a_relay_of_others_hole_punching_alone_brings_them_together() {
        assertThat(meet(NatKind.PRC, NatKind.PRC, new PlainRelay())).isEqualTo(PathKind.PUNCHED);
    }

    @ParameterizedTest
    @CsvSource({"PRC, PRC, PUNCHED", "OPEN, PRC, DIALED", "PRC, OPEN, PUNCHED", "PRCR, CGNEIM, PUNCHED"})
    void a_relay_that_introduces_them_has_them_meet_at_once(NatKind called, NatKind caller, PathKind way) {
        assertThat(meet(called, caller, new RelayService(LIMITS))).isEqualTo(way);
        // 50 ms for the relay's word; the model of QUIC takes 100 ms for what QUIC does in 50.
        assertThat(took).isLessThanOrEqualTo(Duration.ofMillis(151));
    }

    @ParameterizedTest
    @CsvSource({
        "PRC, SYM, SPRAYED",
        "SYM, PRC, SPRAYED",
        "SYMSEQ, SYMSEQ, SPRAYED",
        "SYMBLK, SYMBLK, SPRAYED",
        "SYM, SYM, RELAYED",
        "PRC, BLOCKED, RELAYED"
    })
    void hard_nats_are_passed_where_a_port_can_be_found(NatKind called, NatKind caller, PathKind way) {
        assertThat(meet(called, caller, new RelayService(LIMITS))).isEqualTo(way);
    }

    private void call(Peer caller, Peer called) {
        world.spawn("call", () -> caller.connect(List.of(Multiaddr.parse("/p2p/" + called.peerId())), SOON));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void more_peers_at_once_than_there_are_searches_take_turns(boolean calls) {
        Peer relay = relay(new RelayService(LIMITS));
        Peer one = home(NatKind.PRC, relay);
        List<Peer> others =
                Stream.generate(() -> home(NatKind.SYMSEQ, relay)).limit(14).toList();
        world.run(Duration.ofSeconds(3));
        others.forEach(other -> call(calls ? one : other, calls ? other : one));
        world.run(Duration.ofSeconds(10));
        assertThat(others).allMatch(other -> direct(one, other).isPresent());
    }

    @Test
    void a_relay_that_has_restarted_unnoticed_is_asked_for_the_place_again() {
        Peer relay = relay(new RelayService(LIMITS));
        Peer one = home(NatKind.PRC, relay);
        world.run(Duration.ofSeconds(31));
        world.simulator().rebootNat(world.node(one), true);
        Peer back = world.restart(world.crash(relay));
        one.open(back.peerId(), "/ipfs/ping/1.0.0").write(new byte[32]);
        world.run(Duration.ofMinutes(1));
        assertThat(home(NatKind.PRC, back).connect(one.addresses(), SOON).remote())
                .isEqualTo(one.peerId());
    }

    @Test
    void holes_are_punched_anew_when_the_direct_way_was_lost() {
        Peer relay = relay(new PlainRelay());
        Peer one = home(NatKind.PRC, relay);
        Peer two = home(NatKind.PRC, relay);
        world.run(Duration.ofSeconds(3));
        call(two, one);
        world.run(SOON);
        Connection before = direct(two, one).orElseThrow();
        world.simulator().rebootNat(world.node(two), true);
        before.open("/ipfs/ping/1.0.0").write(new byte[32]);
        world.run(SOON);

        assertThat(direct(two, one).orElseThrow().number()).isNotEqualTo(before.number());
    }
}
