package dev.starling.internal.srp;

import static dev.starling.internal.nat.traversal.TraversalStrategy.DIRECT;
import static dev.starling.internal.nat.traversal.TraversalStrategy.MANY_SOCKETS;
import static dev.starling.internal.nat.traversal.TraversalStrategy.OPEN_PORTS;
import static dev.starling.internal.nat.traversal.TraversalStrategy.RELAY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.traversal.TraversalStrategy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The numbers on the wire and what follows from them (docs/protocol/srp.md §5 and §6). */
class NatTypeTest {
    private static final int UNRESTRICTED = 31;
    private static final List<Integer> COMMON = List.of(UNRESTRICTED, 15, 7, 5);

    private static List<TraversalStrategy> towards(int remote) {
        return COMMON.stream().map(own -> NatType.approach(own, remote)).toList();
    }

    @Test
    void the_four_common_types_have_an_approach_for_each_pair() {
        assertThat(towards(UNRESTRICTED)).containsExactly(DIRECT, DIRECT, DIRECT, DIRECT);
        assertThat(towards(15)).containsExactly(DIRECT, DIRECT, DIRECT, DIRECT);
        assertThat(towards(7)).containsExactly(DIRECT, DIRECT, DIRECT, MANY_SOCKETS);
        assertThat(towards(5)).containsExactly(DIRECT, DIRECT, OPEN_PORTS, RELAY);
    }

    @Test
    void everybody_reaches_an_unrestricted_peer_directly_whatever_the_own_type() {
        for (int own = 0; own < 32; own++) {
            assertThat(NatType.approach(own, UNRESTRICTED))
                    .as("own type %d", own)
                    .isEqualTo(DIRECT);
        }
    }

    @Test
    void other_unusual_types_are_reached_through_the_introducer() {
        for (int unusual : new int[] {0, 13, 29}) {
            assertThat(towards(unusual)).containsOnly(RELAY);
            for (int remote : new int[] {15, 7, 5, unusual}) {
                assertThat(NatType.approach(unusual, remote))
                        .as("%d to %d", unusual, remote)
                        .isEqualTo(RELAY);
            }
        }
    }

    @Test
    void a_mapping_for_each_destination_is_hard_whatever_the_firewall_lets_in() {
        assertThat(List.of(5, 13, 29)).allMatch(NatType::hard);
        assertThat(List.of(0, 7, 15, 31)).noneMatch(NatType::hard);
    }

    @Test
    void what_was_found_out_is_written_as_one_of_six_numbers() {
        List<Integer> numbers = new ArrayList<>();
        for (Mapping mapping : Mapping.values()) {
            for (Filtering filtering : Filtering.values()) {
                numbers.add(NatType.bits(mapping, filtering));
            }
        }
        assertThat(numbers).containsExactly(31, 15, 7, 29, 13, 5, 29, 13, 5).allMatch(NatType::valid);
    }
}
