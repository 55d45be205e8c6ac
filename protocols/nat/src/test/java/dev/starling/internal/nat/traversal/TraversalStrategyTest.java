package dev.starling.internal.nat.traversal;

import static dev.starling.internal.nat.traversal.TraversalStrategy.DIRECT;
import static dev.starling.internal.nat.traversal.TraversalStrategy.MANY_SOCKETS;
import static dev.starling.internal.nat.traversal.TraversalStrategy.NEXT_PORTS;
import static dev.starling.internal.nat.traversal.TraversalStrategy.OPEN_PORTS;
import static dev.starling.internal.nat.traversal.TraversalStrategy.RELAY;
import static dev.starling.internal.nat.traversal.TraversalStrategy.SMALL_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatBehavior;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TraversalStrategyTest {
    private static final NatBehavior OPEN =
            new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ENDPOINT_INDEPENDENT);
    private static final NatBehavior BY_ADDRESS =
            new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ADDRESS_DEPENDENT);
    private static final NatBehavior BY_PORT =
            new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ADDRESS_AND_PORT_DEPENDENT);
    private static final NatBehavior HARD =
            new NatBehavior(Mapping.ADDRESS_AND_PORT_DEPENDENT, Filtering.ADDRESS_AND_PORT_DEPENDENT);

    private static List<TraversalStrategy> from(NatBehavior own) {
        return List.of(
                TraversalStrategy.of(own, OPEN),
                TraversalStrategy.of(own, BY_ADDRESS),
                TraversalStrategy.of(own, BY_PORT),
                TraversalStrategy.of(own, HARD));
    }

    @Test
    void each_pair_of_nats_has_an_approach() {
        assertThat(from(OPEN)).containsExactly(DIRECT, DIRECT, DIRECT, DIRECT);
        assertThat(from(BY_ADDRESS)).containsExactly(DIRECT, DIRECT, DIRECT, DIRECT);
        assertThat(from(BY_PORT)).containsExactly(DIRECT, DIRECT, DIRECT, OPEN_PORTS);
        assertThat(from(HARD)).containsExactly(DIRECT, DIRECT, MANY_SOCKETS, RELAY);
    }

    @Test
    void a_mapping_by_address_is_as_hard_as_one_by_port() {
        NatBehavior byAddress = new NatBehavior(Mapping.ADDRESS_DEPENDENT, Filtering.ADDRESS_AND_PORT_DEPENDENT);
        assertThat(from(byAddress)).isEqualTo(from(HARD));
        assertThat(TraversalStrategy.of(BY_PORT, byAddress)).isEqualTo(OPEN_PORTS);
    }

    @Test
    void both_sides_choose_what_fits_together() {
        for (NatBehavior one : List.of(OPEN, BY_ADDRESS, BY_PORT, HARD)) {
            for (NatBehavior other : List.of(OPEN, BY_ADDRESS, BY_PORT, HARD)) {
                TraversalStrategy answer = switch (TraversalStrategy.of(one, other)) {
                    case DIRECT -> DIRECT;
                    case OPEN_PORTS -> MANY_SOCKETS;
                    case MANY_SOCKETS -> OPEN_PORTS;
                    case RELAY -> RELAY;
                    case NEXT_PORTS, SMALL_BLOCKS -> throw new AssertionError("nobody knows how ports are chosen");
                };
                assertThat(TraversalStrategy.of(other, one))
                        .as("%s and %s", one, other)
                        .isEqualTo(answer);
            }
        }
    }

    private static NatProfile hard(Allocation allocation) {
        return new NatProfile(HARD, Optional.of(allocation), 20_000);
    }

    @Test
    void two_hard_nats_are_passed_where_their_ports_can_be_guessed() {
        NatProfile next = hard(new Allocation.Sequential(1));
        NatProfile block = hard(new Allocation.Block(20_480, 22_527));
        NatProfile wide = hard(new Allocation.Block(16_384, 32_767));
        NatProfile any = hard(new Allocation.Random());
        assertThat(TraversalStrategy.of(next, next)).isEqualTo(NEXT_PORTS);
        assertThat(TraversalStrategy.of(block, block)).isEqualTo(SMALL_BLOCKS);
        assertThat(List.of(
                        TraversalStrategy.of(next, block),
                        TraversalStrategy.of(block, wide),
                        TraversalStrategy.of(any, any)))
                .containsOnly(RELAY);
        assertThat(TraversalStrategy.of(NatProfile.of(BY_PORT), next)).isEqualTo(OPEN_PORTS);
    }
}
