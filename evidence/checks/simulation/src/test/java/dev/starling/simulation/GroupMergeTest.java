package dev.starling.simulation;

import static dev.starling.simulation.GroupNetwork.join;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The parts of a group exchange messages within two minutes after a fault, even if each part has all the neighbours that it wants. */
class GroupMergeTest {
    enum Fault {
        /** One part keeps the seed. */
        PARTITION,
        /** Neither part reaches the seed. */
        PARTITION_WITHOUT_SEED,
        /** The parts form while they are separated, and the seed restarts before they meet. */
        SEPARATE_STARTS
    }

    private final Map<String, Integer> receivers = new HashMap<>();
    private final List<PeerGroup> groups = new ArrayList<>();

    private Peer member(Peer peer) {
        PeerGroup group = join(peer, 0);
        group.subscribe(message -> receivers.merge(message.text(), 1, Integer::sum));
        groups.add(group);
        return peer;
    }

    private List<Peer> part(GroupNetwork network, int size, boolean office) {
        List<Peer> part = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            part.add(member(
                    !office
                            ? network.peer()
                            : i == 0 ? network.peer(NatKind.PRC) : network.peerInOfficeOf(part.getFirst())));
            network.world.run(ofMillis(100));
        }
        return part;
    }

    private void assertAllReceive(GroupNetwork network, Duration timeout, String... texts) {
        network.within(
                timeout,
                () -> List.of(texts).stream().allMatch(text -> receivers.getOrDefault(text, 0) == groups.size() - 1));
        for (String text : texts) {
            assertThat(receivers).containsEntry(text, groups.size() - 1);
        }
    }

    @Tag("large")
    @Test
    void an_office_merges_with_the_other_members_after_an_outage() {
        separateAndMerge(Fault.PARTITION_WITHOUT_SEED, 18, /* office= */ true, 2);
    }

    private void separateAndMerge(Fault fault, int size, boolean office, int minutes) {
        try (GroupNetwork network = new GroupNetwork(size + minutes)) {
            List<Peer> first = part(network, size, office);
            if (fault == Fault.SEPARATE_STARTS) {
                network.world.run(ofSeconds(30));
                network.world.partition(List.of(first));
            }
            List<Peer> second = part(network, size, /* office= */ false);
            network.world.run(ofSeconds(40));
            network.world.partition(fault == Fault.PARTITION ? List.of(first) : List.of(first, second));
            network.world.run(ofMinutes(minutes).dividedBy(2));
            groups.getFirst().publish("first, apart");
            groups.getLast().publish("second, apart");
            if (fault == Fault.SEPARATE_STARTS) {
                network.restartSeed(ofSeconds(5));
            }
            network.world.run(ofMinutes(minutes).dividedBy(2));
            network.world.heal();
            groups.get(1).publish("first, healed");
            groups.get(size + 1).publish("second, healed");
            assertAllReceive(network, ofMinutes(2), "first, apart", "second, apart", "first, healed", "second, healed");

            // The parts stay merged when the repair is long over.
            network.world.run(ofMinutes(2));
            groups.get(2).publish("first, later");
            groups.get(size + 2).publish("second, later");
            assertAllReceive(network, ofSeconds(5), "first, later", "second, later");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "PARTITION, 26, false, 2",
        "SEPARATE_STARTS, 26, false, 2",
        "PARTITION, 3, false, 240",
        "PARTITION, 9, true, 30",
        "PARTITION, 100, true, 6",
        "PARTITION_WITHOUT_SEED, 50, false, 20",
        "SEPARATE_STARTS, 50, false, 6"
    })
    void two_parts_of_any_size_merge_after_a_long_outage(Fault fault, int size, boolean office, int minutes) {
        separateAndMerge(fault, size, office, minutes);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"2", "90"})
    void a_newcomer_joins_after_the_seed_has_restarted(int downtimeSeconds) {
        try (GroupNetwork network = new GroupNetwork(downtimeSeconds)) {
            part(network, 30, /* office= */ false);
            network.world.run(ofMinutes(1));
            network.restartSeed(ofSeconds(downtimeSeconds));
            member(network.peer(NatKind.SYM));
            groups.getFirst().publish("welcome");
            groups.getLast().publish("hello");
            assertAllReceive(network, ofMinutes(1), "welcome", "hello");
            assertThat(network.within(
                            ofMinutes(1), () -> !groups.getLast().peers().isEmpty()))
                    .isTrue();
        }
    }

    @Tag("slow")
    @Test
    void a_seed_serves_a_thousand_peers_of_which_a_hundred_share_an_address() {
        try (GroupNetwork network = new GroupNetwork(1)) {
            part(network, 100, /* office= */ true);
            part(network, 900, /* office= */ false);
            network.world.run(ofSeconds(20));
            groups.getFirst().publish("from the office");
            groups.getLast().publish("to the office");
            assertAllReceive(network, ofSeconds(5), "from the office", "to the office");
            assertThat(network.seed().status().links()).hasSize(1000);
            assertThat(groups).allMatch(group -> !group.peers().isEmpty());

            network.restartSeed(ofSeconds(60));
            member(network.peer(NatKind.SYM));
            groups.getLast().publish("from a newcomer");
            assertAllReceive(network, ofMinutes(1), "from a newcomer");
            assertThat(network.within(
                            ofMinutes(1), () -> network.seed().status().links().size() == 1001))
                    .isTrue();
        }
    }
}
