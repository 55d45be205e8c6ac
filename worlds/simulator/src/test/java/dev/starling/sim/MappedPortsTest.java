package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.reach.Connectivity;
import dev.starling.reach.PathKind;
import dev.starling.reach.RelayService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Hosts in homes ask their routers to let strangers in. */
final class MappedPortsTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final List<String> news = new ArrayList<>();
    private final SimulatedWorld world = SimulatedWorld.seeded(17);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer home(NatKind kind, PortMappingSupport portMapping, String... known) {
        world.natPortMapping(portMapping);
        world.nextNat(kind);
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").mapPorts(true).onPortMapping(news::add);
            options.bootstrap(List.of(known));
        });
    }

    private static List<Multiaddr> outer(Peer peer) {
        return peer.addresses().stream()
                .filter(address -> !address.toString().contains("/p2p-circuit")
                        && !address.endpoint().orElseThrow().ip().isPrivate())
                .toList();
    }

    private static long count(Peer peer, String name) {
        return peer.status().counters().getOrDefault("host." + name, 0L);
    }

    private boolean reaches(Peer from, List<Multiaddr> to) {
        try {
            Connection made = from.connect(to, Duration.ofSeconds(5));
            boolean direct = !made.relayed();
            made.close();
            return direct;
        } catch (PeerException unreachable) {
            return false;
        }
    }

    @Test
    void two_behind_the_hardest_routers_connect_directly() {
        Peer one = home(NatKind.SYM, PortMappingSupport.GRANTED);
        Peer two = home(NatKind.SYM, PortMappingSupport.GRANTED.withoutPcp());
        assertThat(world.runUntil(() -> !outer(one).isEmpty() && !outer(two).isEmpty(), SOON))
                .as("%s %s", one.status().counters(), two.status().counters())
                .isTrue();
        assertThat(reaches(one, outer(two))).isTrue();
        assertThat(reaches(two, outer(one))).isTrue();
        assertThat(count(one, "mapped-by-pcp")).isEqualTo(1);
        assertThat(count(two, "mapped-by-nat-pmp")).isEqualTo(1);
    }

    @Test
    void both_sides_know_that_a_connection_goes_through_a_mapped_port() {
        Peer called = home(NatKind.SYM, PortMappingSupport.GRANTED);
        Peer caller = home(NatKind.SYM, PortMappingSupport.GRANTED);
        Peer open = home(NatKind.OPEN, PortMappingSupport.GRANTED);
        world.run(SOON);
        Connection mapped = caller.connect(outer(called), SOON);
        Connection plain = caller.connect(outer(open), SOON);
        world.run(SOON);
        assertThat(Connectivity.pathKind(caller, mapped)).isEqualTo(PathKind.MAPPED);
        assertThat(Connectivity.pathKind(called, called.connections().getFirst()))
                .isEqualTo(PathKind.MAPPED);
        assertThat(Connectivity.pathKind(caller, plain)).isEqualTo(PathKind.DIALED);
    }

    private Peer member(PortMappingSupport portMapping, boolean maps) {
        world.natPortMapping(portMapping);
        world.nextNat(NatKind.PRC);
        return world.peer(options -> options.bootstrap(List.of("11.0.0.1:9001", "11.0.0.2:9001"))
                .mapPorts(maps)
                .onPortMapping(news::add));
    }

    @Test
    void the_port_of_the_stream_relay_protocol_is_mapped_too_and_counts_once_a_stranger_has_come_in() {
        for (int i = 0; i < 2; i++) {
            world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001"));
        }
        Peer mapped = member(PortMappingSupport.GRANTED, true);
        Peer plain = member(PortMappingSupport.GRANTED, false);
        Peer lied = member(PortMappingSupport.GRANTED.responseMode(PortMappingSupport.ResponseMode.LIES), true);
        world.run(Duration.ofSeconds(20));
        assertThat(mapped.status().natType()).isEqualTo("unrestricted");
        assertThat(plain.status().natType()).isEqualTo("port-restricted");
        assertThat(lied.status().natType()).isEqualTo("port-restricted");
    }

    @Test
    void a_peer_that_does_not_want_it_asks_for_nothing() {
        world.natPortMapping(PortMappingSupport.GRANTED);
        world.nextNat(NatKind.PRC);
        Peer peer = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        long before = world.simulator().sent();
        world.run(Duration.ofMinutes(1));
        assertThat(outer(peer)).isEmpty();
        assertThat(world.simulator().sent()).isEqualTo(before);
    }

    @Test
    void nor_does_one_that_listens_for_its_own_machine_only() {
        world.natPortMapping(PortMappingSupport.GRANTED);
        world.nextNat(NatKind.PRC);
        Peer peer = world.peer(
                options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/4001").mapPorts(true));
        world.run(Duration.ofMinutes(1));
        assertThat(peer.addresses()).hasSize(1);
        assertThat(world.simulator().sent()).isZero();
    }

    @Test
    void a_short_lease_is_renewed_while_the_peer_lives() {
        Peer peer = home(NatKind.PRC, PortMappingSupport.GRANTED.leaseMax(Duration.ofSeconds(60)));
        world.run(Duration.ofMinutes(5));
        assertThat(count(peer, "mapping-renewed")).isBetween(8L, 10L);
        assertThat(reaches(home(NatKind.PRC, PortMappingSupport.GRANTED), outer(peer)))
                .isTrue();
    }

    @Test
    void a_restarted_router_with_a_new_address_is_asked_again_and_others_are_told() {
        Peer peer = home(NatKind.PRC, PortMappingSupport.GRANTED);
        world.run(Duration.ofMinutes(10));
        List<Multiaddr> before = outer(peer);
        assertThat(before).hasSize(1);
        world.simulator().rebootNat(world.node(peer), true);
        world.run(Duration.ofMinutes(3));
        assertThat(outer(peer)).hasSize(1).doesNotContainAnyElementsOf(before);
        assertThat(reaches(home(NatKind.PRC, PortMappingSupport.GRANTED), outer(peer)))
                .isTrue();
    }

    @Test
    void what_a_lying_router_maps_is_taken_back_once_others_have_tried_it() {
        String[] known = new String[3];
        for (int i = 0; i < known.length; i++) {
            known[i] = world.peer(options -> options.srp(false)
                            .listen("/ip4/0.0.0.0/tcp/4001")
                            .protocol(new RelayService(RelayLimits.DEFAULT)))
                    .addresses()
                    .getFirst()
                    .toString();
        }
        Peer peer =
                home(NatKind.PRC, PortMappingSupport.GRANTED.responseMode(PortMappingSupport.ResponseMode.LIES), known);
        assertThat(world.runUntil(() -> !outer(peer).isEmpty(), SOON)).isTrue();
        assertThat(world.runUntil(() -> outer(peer).isEmpty(), Duration.ofMinutes(1)))
                .as("%s", peer.status().counters())
                .isTrue();
        world.run(Duration.ofMinutes(10));
        assertThat(outer(peer)).isEmpty();
        assertThat(peer.addresses()).anyMatch(address -> address.toString().contains("/p2p-circuit"));
    }

    @Test
    void a_refusing_router_is_counted_and_asked_again_after_minutes() {
        Peer peer = home(NatKind.PRC, PortMappingSupport.GRANTED.responseMode(PortMappingSupport.ResponseMode.REFUSES));
        world.run(Duration.ofMinutes(1));
        assertThat(count(peer, "mapping-failed")).isEqualTo(1);
        world.run(Duration.ofMinutes(5));
        assertThat(count(peer, "mapping-failed")).isEqualTo(2);
        assertThat(news)
                .singleElement()
                .asString()
                .startsWith("port mapping failed: pcp: the router is configured to refuse port mappings; nat-pmp: ");
        assertThat(outer(peer)).isEmpty();
    }

    @Test
    void an_address_behind_another_router_is_not_told() {
        Peer one = home(NatKind.PRC, PortMappingSupport.GRANTED.responseMode(PortMappingSupport.ResponseMode.PRIVATE));
        Peer two = home(NatKind.PRC_PRC, PortMappingSupport.GRANTED);
        world.run(SOON);
        for (Peer peer : List.of(one, two)) {
            assertThat(count(peer, "mapped-by-pcp")).isEqualTo(1);
            assertThat(peer.addresses()).hasSize(1);
        }
        assertThat(news).hasSize(2).allMatch(sentence -> sentence.endsWith("the router is behind another NAT"));
    }

    @Test
    void who_closes_takes_the_mapping_back() {
        Peer peer = home(NatKind.PRC, PortMappingSupport.GRANTED);
        world.run(SOON);
        List<Multiaddr> mapped = outer(peer);
        StoppedPeer absent = world.leave(peer);
        assertThat(mapped).hasSize(1);
        // Another one at the same port, which asks for nothing: nothing leads there any more.
        StoppedPeer silent = new StoppedPeer(
                absent.identity(), options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"), absent.host());
        world.restart(silent);
        assertThat(reaches(home(NatKind.PRC, PortMappingSupport.GRANTED), mapped))
                .isFalse();
    }
}
