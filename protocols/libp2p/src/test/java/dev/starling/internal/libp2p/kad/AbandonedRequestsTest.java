package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.KadConfig;
import org.junit.jupiter.api.Test;

/** The requests that are still waiting for a connection when their lookup ends. */
final class AbandonedRequestsTest {
    private static final int NODES = 12;
    private static final int LOOKUPS = 5;

    /** Returns the size of a node's routing table after lookups in which no dial completes. */
    private static int tableSizeAfterLookups(boolean driverCancels) {
        Town town = new Town(5, KadConfig.DEFAULT).settle(NODES);
        town.run(60);
        Town.Citizen node = town.citizen(0);
        assertThat(node.machine.members()).isEqualTo(NODES - 1);
        town.all().forEach(other -> other.dead = !other.equals(node));
        for (int lookup = 0; lookup < LOOKUPS; lookup++) {
            long query = node.wants(new KadWish.FindPeer(Town.id(99_999)));
            node.give(new KadInput.GiveUp(query));
            town.run(2);
            node.machine.cancelAbandonedRequests(request -> driverCancels);
            town.run(15);
        }
        return node.machine.members();
    }

    @Test
    void a_cancelled_dial_does_not_count_against_its_node() {
        assertThat(tableSizeAfterLookups(/* driverCancels= */ true)).isEqualTo(NODES - 1);
    }

    @Test
    void a_request_that_the_driver_lets_time_out_counts_against_its_node() {
        assertThat(tableSizeAfterLookups(/* driverCancels= */ false)).isLessThan(NODES - 1);
    }
}
