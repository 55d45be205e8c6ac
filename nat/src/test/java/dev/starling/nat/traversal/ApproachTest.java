package dev.starling.nat.traversal;

import static dev.starling.nat.traversal.Approach.DIRECT;
import static dev.starling.nat.traversal.Approach.MANY_SOCKETS;
import static dev.starling.nat.traversal.Approach.NEXT_PORTS;
import static dev.starling.nat.traversal.Approach.OPEN_PORTS;
import static dev.starling.nat.traversal.Approach.RELAY;
import static dev.starling.nat.traversal.Approach.SMALL_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.nat.Allocation;
import dev.starling.nat.Filtering;
import dev.starling.nat.Mapping;
import dev.starling.nat.NatBehavior;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ApproachTest {
    private static final NatBehavior OPEN =
            new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ENDPOINT_INDEPENDENT);
    private static final NatBehavior BY_ADDRESS =
            new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ADDRESS_DEPENDENT);
    private static final NatBehavior BY_PORT =
            new NatBehavior(Mapping.ENDPOINT_INDEPENDENT, Filtering.ADDRESS_AND_PORT_DEPENDENT);
    private static final NatBehavior HARD =
            new NatBehavior(Mapping.ADDRESS_AND_PORT_DEPENDENT, Filtering.ADDRESS_AND_PORT_DEPENDENT);

    private static List<Approach> from(NatBehavior own) {
        return List.of(
                Approach.of(own, OPEN),
                Approach.of(own, BY_ADDRESS),
                Approach.of(own, BY_PORT),
                Approach.of(own, HARD));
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
        assertThat(Approach.of(BY_PORT, byAddress)).isEqualTo(OPEN_PORTS);
    }

    @Test
    void both_sides_choose_what_fits_together() {
        for (NatBehavior one : List.of(OPEN, BY_ADDRESS, BY_PORT, HARD)) {
            for (NatBehavior other : List.of(OPEN, BY_ADDRESS, BY_PORT, HARD)) {
                Approach answer = switch (Approach.of(one, other)) {
                    case DIRECT -> DIRECT;
                    case OPEN_PORTS -> MANY_SOCKETS;
                    case MANY_SOCKETS -> OPEN_PORTS;
                    case RELAY -> RELAY;
                    case NEXT_PORTS, SMALL_BLOCKS -> throw new AssertionError("nobody knows how ports are chosen");
                };
                assertThat(Approach.of(other, one)).as("%s and %s", one, other).isEqualTo(answer);
            }
        }
    }

    private static Facing hard(Allocation allocation) {
        return new Facing(HARD, Optional.of(allocation), 20_000);
    }

    @Test
    void two_hard_nats_are_passed_where_their_ports_can_be_guessed() {
        Facing next = hard(new Allocation.Sequential(1));
        Facing block = hard(new Allocation.Block(20_480, 22_527));
        Facing wide = hard(new Allocation.Block(16_384, 32_767));
        Facing any = hard(new Allocation.Random());
        assertThat(Approach.of(next, next)).isEqualTo(NEXT_PORTS);
        assertThat(Approach.of(block, block)).isEqualTo(SMALL_BLOCKS);
        assertThat(List.of(Approach.of(next, block), Approach.of(block, wide), Approach.of(any, any)))
                .containsOnly(RELAY);
        assertThat(Approach.of(Facing.of(BY_PORT), next)).isEqualTo(OPEN_PORTS);
    }
}
