package dev.starling.simulation;

import static dev.starling.simulation.GroupNetwork.join;
import static dev.starling.simulation.GroupNetwork.joinAll;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.sim.NatKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Peers with hundreds of groups know their members exactly, at a cost that does not grow with the number of groups. */
class ManyGroupsTest {
    private static final int MANY = 200;

    private static boolean haveOnly(List<PeerGroup> groups, Peer member) {
        return groups.stream().allMatch(group -> group.peers().equals(List.of(member.srpId())));
    }

    private static List<String> limitsOf(Peer peer) {
        return peer.status().counters().keySet().stream()
                .filter(name -> name.startsWith("limits."))
                .toList();
    }

    @Tag("large")
    @ParameterizedTest
    @CsvSource({"PRC, true", "SYM, true", "PRC, false"})
    void many_idle_groups_of_two_peers_cost_at_most_five_times_as_much_as_one(NatKind nat, boolean shared) {
        long[] bytes = IntStream.of(1, MANY)
                .mapToLong(count -> {
                    try (GroupNetwork network = new GroupNetwork(1)) {
                        Peer first = network.peer(nat);
                        Peer second = network.peer(NatKind.SYM);
                        List<PeerGroup> groups = joinAll(first, count);
                        IntStream.range(0, count).forEach(group -> join(second, shared ? group : count + group));
                        long idle = network.idleBytes();
                        if (count == MANY) {
                            assertThat(groups).allMatch(group -> group.peers().size() == (shared ? 1 : 0));
                        }
                        assertThat(List.of(first, second, network.seed()))
                                .allSatisfy(peer -> assertThat(limitsOf(peer)).isEmpty());
                        return idle;
                    }
                })
                .toArray();
        System.out.printf(
                "Idle groups, %s and SYM, shared %s: %.1f MB a day with 1, %.1f with %d%n",
                nat, shared, bytes[0] * 180e-6, bytes[1] * 180e-6, MANY);
        assertThat(bytes[1]).isLessThanOrEqualTo(5 * bytes[0]);
    }

    /** With many groups, each has two members, so its JOINs are relayed, while those of the one group are not. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {7, 20})
    void many_small_groups_in_a_network_cost_at_most_five_times_as_much_as_one_of_all_peers(int peers) {
        long[] bytes = IntStream.of(1, MANY)
                .mapToLong(count -> {
                    try (GroupNetwork network = new GroupNetwork(2)) {
                        List<Peer> all = IntStream.range(0, peers)
                                .mapToObj(i -> network.peer())
                                .toList();
                        List<PeerGroup> groups = new ArrayList<>();
                        for (int i = 0; i < Math.max(count, peers); i++) {
                            groups.add(join(all.get(i % peers), i % count));
                            groups.add(join(all.get((i + 1 + i / peers % (peers - 1)) % peers), i % count));
                        }
                        long idle = network.idleBytes();
                        assertThat(groups).allMatch(group -> !group.peers().isEmpty());
                        return idle;
                    }
                })
                .toArray();
        System.out.printf(
                "Idle groups, %d peers: %.1f MB a day with 1, %.1f with %d%n",
                peers, bytes[0] * 180e-6, bytes[1] * 180e-6, MANY);
        assertThat(bytes[1]).isLessThanOrEqualTo(5 * bytes[0]);
    }

    @Tag("large")
    @Test
    void a_peer_that_leaves_half_of_its_groups_remains_a_member_of_exactly_the_others() {
        try (GroupNetwork network = new GroupNetwork(3)) {
            Peer first = network.peer(NatKind.PRC);
            Peer second = network.peer(NatKind.SYM);
            List<PeerGroup> mine = joinAll(first, MANY);
            List<PeerGroup> theirs = joinAll(second, MANY);
            assertThat(network.within(ofSeconds(15), () -> haveOnly(mine, second)))
                    .isTrue();

            theirs.subList(MANY / 2, MANY).forEach(PeerGroup::leave);
            network.world.run(ofMinutes(1));

            assertThat(haveOnly(mine.subList(0, MANY / 2), second)).isTrue();
            assertThat(mine.subList(MANY / 2, MANY))
                    .allMatch(group -> group.peers().isEmpty());
        }
    }

    @Tag("large")
    @ParameterizedTest
    @EnumSource(names = {"PRC", "SYM"})
    void members_follow_joins_and_departures_among_a_thousand_groups(NatKind nat) {
        try (GroupNetwork network = new GroupNetwork(3)) {
            network.world.loss(0.02);
            Peer first = network.peer(nat);
            Peer second = network.peer(NatKind.SYM);
            List<PeerGroup> mine = joinAll(first, 1000);
            List<PeerGroup> theirs = joinAll(second, 1000);
            assertThat(network.within(ofSeconds(15), () -> haveOnly(mine, second) && haveOnly(theirs, first)))
                    .isTrue();

            theirs.subList(2, 1000).forEach(PeerGroup::leave);
            assertThat(network.within(
                            ofMinutes(1),
                            () -> mine.subList(2, 1000).stream()
                                    .allMatch(group -> group.peers().isEmpty())))
                    .isTrue();
            network.world.run(ofMinutes(3));
            assertThat(haveOnly(mine.subList(0, 2), second)).isTrue();
            assertThat(haveOnly(theirs.subList(0, 2), first)).isTrue();

            join(second, 500);
            assertThat(network.within(ofSeconds(10), () -> haveOnly(List.of(mine.get(500)), second)))
                    .isTrue();
        }
    }

    /** The hub has more partners than it accepts direct connections. */
    @Tag("slow")
    @Test
    void a_peer_exchanges_unicasts_with_a_different_partner_in_each_group() {
        try (GroupNetwork network = new GroupNetwork(4)) {
            int partners = 80;
            Peer hub = network.peer(NatKind.PRC);
            List<PeerGroup> groups = joinAll(hub, partners);
            Set<Integer> answered = new HashSet<>();
            for (int i = 0; i < partners; i++) {
                int number = i;
                PeerGroup group = join(network.peer(), i);
                group.onUnicast(message -> group.sendUnicast(
                        message.from(), "reply", message.payload().toArray()));
                groups.get(i).onUnicast(message -> answered.add(number));
                network.world.run(ofMillis(200));
            }
            assertThat(network.within(
                            ofSeconds(15),
                            () -> groups.stream()
                                    .allMatch(group -> group.peers().size() == 1)))
                    .isTrue();
            network.world.run(ofMinutes(3));
            for (PeerGroup group : groups) {
                group.sendUnicast(group.peers().getFirst(), "request", "hello".getBytes(UTF_8));
            }
            network.world.run(ofSeconds(2));
            assertThat(answered).hasSize(partners);
        }
    }

    /** The members are settled, so they would announce the newcomer's group only after hours. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {2, 90})
    void a_newcomer_finds_the_member_of_each_group_after_the_seed_has_restarted(int downtimeSeconds) {
        try (GroupNetwork network = new GroupNetwork(5)) {
            IntStream.range(0, 30).forEach(i -> join(network.peer(), MANY));
            Peer member = network.peer(NatKind.PRC);
            joinAll(member, MANY);
            network.world.run(ofMinutes(2));
            network.restartSeed(ofSeconds(downtimeSeconds));
            List<PeerGroup> groups = joinAll(network.peer(NatKind.SYM), 10);
            assertThat(network.within(ofSeconds(70), () -> haveOnly(groups, member)))
                    .isTrue();
        }
    }
}
