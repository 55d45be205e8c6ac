package dev.starling.internal.srp;

import static dev.starling.internal.srp.Lan.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a peer does with the addresses that it has heard of (docs/protocol/srp.md §21). The seeds are gone in all of these. */
class ScoutsTest {
    private static final long SECOND = 1000 * MS;
    private static final long MINUTE = 60 * SECOND;

    private static Lan withoutSeeds(long seed, int peers) {
        Lan lan = Lan.of(seed, peers, SrpConfig.DEFAULT);
        lan.run(MINUTE);
        lan.nodes.get(0).dead = true;
        lan.nodes.get(1).dead = true;
        return lan;
    }

    private static List<Lan.Node> peers(Lan lan) {
        return lan.nodes.subList(2, lan.nodes.size());
    }

    /** Nothing passes between those that fit and the others, until all have dropped each other. */
    private static void cutOff(Lan lan, Predicate<Endpoint> inside) {
        lan.weather = (from, to) -> inside.test(from) == inside.test(to) ? List.of(lan.latencyNs) : List.of();
        lan.run(2 * MINUTE);
        for (Lan.Node node : peers(lan)) {
            assertThat(node.machine.links())
                    .filteredOn(link -> link.path() == SrpEvent.Path.DIRECT)
                    .allMatch(link -> inside.test(link.endpoint()) == inside.test(node.main));
        }
    }

    private static void publish(Lan.Node node, String text) {
        node.command(new SrpCommand.Publish(1, Lan.KEYS, "e", Bytes.utf8(text), null, 0, false));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("slow")
    void halves_that_have_lost_each_other_and_have_neighbours_enough_find_together_again(long seed) {
        Lan lan = withoutSeeds(seed, 28);
        cutOff(lan, at -> at.ip().ipv4() % 2 == 0);
        publish(peers(lan).getFirst(), "meanwhile");
        lan.run(2 * MINUTE);
        assertThat(peers(lan)).filteredOn(node -> node.delivered().isEmpty()).hasSizeGreaterThanOrEqualTo(14);
        lan.weather = null;
        lan.run(3 * MINUTE);
        assertThat(lan.nodes.subList(3, 30)).allMatch(node -> node.delivered().equals(List.of("meanwhile")));
    }

    @Test
    void a_peer_that_was_offline_is_back_within_a_minute() {
        Lan lan = withoutSeeds(1, 6);
        Lan.Node away = peers(lan).getFirst();
        cutOff(lan, at -> at.ip().equals(away.main.ip()));
        lan.run(60 * MINUTE);
        lan.weather = null;
        assertThat(lan.runUntil(() -> away.machine.linkCount() > 0, MINUTE)).isTrue();
    }

    @Test
    void a_peer_among_neighbours_that_pass_nothing_on_gets_messages_from_one_that_it_knew_before() {
        Lan lan = withoutSeeds(1, 10);
        Lan.Node victim = peers(lan).getFirst();
        cutOff(lan, at -> at.ip().equals(victim.main.ip()));
        for (int i = 0; i < 12; i++) {
            new Puppet(lan, i).meet(victim);
            lan.run(SECOND);
        }
        // Nobody else finds it either: it is heard only where it has begun.
        Set<Endpoint> called = new HashSet<>();
        lan.weather = (from, to) -> {
            if (from.equals(victim.main)) {
                called.add(to);
            }
            return to.equals(victim.main) && !called.contains(from) ? List.of() : List.of(lan.latencyNs);
        };
        publish(peers(lan).getLast(), "through");
        assertThat(lan.runUntil(() -> !victim.delivered().isEmpty(), 5 * MINUTE))
                .isTrue();
    }

    @Test
    @Tag("large")
    void looking_connects_to_nobody_while_caches_are_equal() {
        Lan lan = withoutSeeds(1, 28);
        cutOff(lan, at -> at.ip().ipv4() % 2 == 0);
        lan.run(2 * MINUTE);
        lan.weather = null;
        lan.run(5 * MINUTE);
        for (Lan.Node node : peers(lan)) {
            assertThat(node.machine.links())
                    .allMatch(link ->
                            link.endpoint().ip().ipv4() % 2 == node.main.ip().ipv4() % 2);
        }
        assertThat(peers(lan))
                .as("some have been tried")
                .anyMatch(node -> node.machine.state().peers().size() > node.machine.linkCount());
    }

    @Test
    void a_later_life_whose_neighbours_are_gone_comes_back_by_a_tried_address() {
        Lan lan = withoutSeeds(1, 6);
        Lan.Node there = peers(lan).getFirst();
        Lan.Node back = lan.node();
        SrpState.KnownPeer gone =
                new SrpState.KnownPeer(lan.nodes.getFirst().id(), lan.nodes.getFirst().main, 31, false);
        SrpState.KnownPeer tried = new SrpState.KnownPeer(there.id(), there.main, 0, false);
        back.command(new SrpCommand.Restore(new SrpState(List.of(tried, gone), List.of(), 0)));
        back.command(new SrpCommand.Join(Lan.KEYS));
        assertThat(back.machine.state().peers()).as("kept while nobody answers").contains(tried);
        lan.run(20 * SECOND);
        assertThat(back.machine.linkCount()).isGreaterThanOrEqualTo(4);
    }

    @Test
    void who_has_only_connected_to_us_is_not_tried_in_the_next_life_either() {
        Lan lan = withoutSeeds(1, 1);
        Lan.Node node = peers(lan).getFirst();
        Puppet.around(lan, node, 0, 6);
        SrpState state = node.machine.state();
        assertThat(state.peers()).filteredOn(peer -> !peer.indexed()).hasSize(6);
        Lan.Node back = lan.restart(node);
        back.command(new SrpCommand.Restore(state));
        assertThat(back.machine.state().peers()).isEmpty();
    }

    @Test
    void a_neighbour_of_an_earlier_life_gets_three_pings() {
        Lan lan = new Lan(1);
        Lan.Node back = lan.node();
        Endpoint gone = Endpoint.parse("33.0.0.1:9000");
        back.command(new SrpCommand.Restore(
                new SrpState(List.of(new SrpState.KnownPeer(Bytes.wrap(new byte[32]), gone, 7, false)), List.of(), 0)));
        lan.run(10 * MINUTE);
        assertThat(back.sent).hasSize(3).allMatch(send -> send.to().equals(gone));
    }
}
