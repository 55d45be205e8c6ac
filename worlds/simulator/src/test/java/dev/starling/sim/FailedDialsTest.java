package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.reach.Connectivity;
import dev.starling.reach.RelayService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A dial that nobody answers says what stands before both sides, as far as anybody can know, and what helps. */
final class FailedDialsTest {
    private static final Duration SOON = Duration.ofSeconds(8);

    private final SimulatedWorld world = SimulatedWorld.seeded(5);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer relay() {
        return world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE))));
    }

    private Peer behind(NatKind nat, Peer... relays) {
        world.nextNat(nat);
        Peer peer = world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/4001");
            for (Peer relay : relays) {
                options.bootstrap(relay.addresses().getFirst().toString());
            }
        });
        world.run(Duration.ofSeconds(2));
        return peer;
    }

    private static String why(Peer caller, String address) {
        PeerException failure = catchThrowableOfType(
                PeerException.class, () -> caller.connect(List.of(Multiaddr.parse(address)), SOON));
        assertThat(failure.code()).isEqualTo(PeerException.Code.UNREACHABLE);
        return failure.getMessage();
    }

    @Test
    void the_own_nat_is_known_from_those_who_see_it() {
        Peer one = relay();
        Peer other = relay();
        String nobody = "/p2p/" + world.newIdentity().peerId();
        assertThat(why(behind(NatKind.PRC, one), nobody))
                .containsPattern("no-reservation.*this side is at [0-9.]+ behind a router that keeps its ports")
                .contains("the other peer is offline or not registered with a shared relay", "same relay");
        assertThat(why(behind(NatKind.SYM, one), nobody)).contains("changes its ports, perhaps a symmetric one");
        assertThat(why(behind(NatKind.SYM, one, other), nobody)).contains("behind a symmetric NAT, and the other");
        Peer open = behind(NatKind.OPEN, one);
        other.connect(open.addresses(), SOON);
        world.run(SOON);
        assertThat(why(open, nobody)).contains("this side is at the public address");
    }

    @Test
    void both_are_known_where_the_two_have_met_before() {
        Peer relay = relay();
        Peer called = behind(NatKind.SYMSEQ, relay);
        Peer caller = behind(NatKind.SYM, relay);
        caller.connect(List.of(Multiaddr.parse("/p2p/" + called.peerId())), SOON);
        world.run(Duration.ofSeconds(3));
        called.close();
        world.run(Duration.ofSeconds(3));
        assertThat(why(caller, "/p2p/" + called.peerId()))
                .containsPattern(
                        "this side is at [0-9.]+ behind a symmetric NAT with random ports, and the other peer was at [0-9.]+"
                                + " behind a symmetric NAT with sequential ports");
    }

    @Test
    void a_routers_address_that_lets_nobody_in_is_named() {
        String router = Connectivity.describeNat(behind(NatKind.PRC, relay()))
                .orElseThrow()
                .split(" ", -1)[1];
        assertThat(why(behind(NatKind.PRC), "/ip4/" + router + "/tcp/4001"))
                .contains(
                        "starling netcheck",
                        "the other peer at " + router + " is offline, or is behind a NAT",
                        "PeerOptions.mapPorts");
    }

    @Test
    void who_has_reached_nobody_to_begin_with_is_told_that() {
        Peer relay = relay();
        String address =
                relay.addresses().getFirst().withoutPeerId().orElseThrow().toString();
        world.crash(relay);
        Peer caller = world.peer(options -> options.srp(false).bootstrap(address));
        assertThat(why(caller, "/p2p/" + world.newIdentity().peerId()))
                .contains("no bootstrap peer is connected", address);
    }

    @ParameterizedTest
    @CsvSource({"/ip4/0.0.0.0/udp/4001/quic-v1, true", "/ip4/0.0.0.0/tcp/4001, false"})
    void only_a_silent_quic_address_draws_advice_about_udp(String listen, boolean advised) {
        Peer there = world.peer(options -> options.srp(false).listen(listen));
        String address = there.addresses().getFirst().toString();
        world.crash(there);
        Peer dialer = world.peer(options -> options.srp(false));
        Peer joiner = world.peer(options -> options.srp(false).bootstrap(address));

        assertThat(why(dialer, address).contains("allow UDP to that port")).isEqualTo(advised);
        assertThat(why(joiner, "/p2p/" + world.newIdentity().peerId()).contains("allows UDP to its port"))
                .isEqualTo(advised);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ip4/0.0.0.0/tcp/4001", "/ip4/0.0.0.0/udp/4001/quic-v1"})
    void a_wrong_peer_id_to_begin_with_is_told_once_and_blames_no_firewall(String listen) {
        Peer there = world.peer(options -> options.srp(false).listen(listen));
        String address = there.addresses().getFirst().withoutPeerId().orElseThrow() + "/p2p/"
                + world.newIdentity().peerId();
        List<String> told = new ArrayList<>();
        Peer caller =
                world.peer(options -> options.srp(false).bootstrap(address).onWrongBootstrap(told::add));
        world.run(Duration.ofMinutes(2));
        assertThat(told)
                .singleElement()
                .asString()
                .contains("the peer id in " + address, there.peerId().toString());
        assertThat(why(caller, "/p2p/" + world.newIdentity().peerId()))
                .contains(told.getFirst())
                .doesNotContain("allows outbound connections");
    }

    @Test
    void no_nat_is_blamed_on_this_machine_nor_where_somebody_else_answers() {
        Peer relay = relay();
        Peer caller = behind(NatKind.PRC, relay);
        assertThat(why(caller, "/ip4/127.0.0.1/tcp/9")).doesNotContain("NAT");
        Multiaddr there = relay().addresses().getFirst().withoutPeerId().orElseThrow();
        assertThat(why(caller, there + "/p2p/" + world.newIdentity().peerId())).doesNotContain("NAT");
    }

    @Test
    void a_refused_connection_gets_no_advice_about_nats() {
        String closedPort = relay().addresses().getFirst().toString().replace("/tcp/4001", "/tcp/4002");
        assertThat(why(behind(NatKind.PRC), closedPort)).contains("refused").doesNotContain("NAT", "relay");
    }
}
