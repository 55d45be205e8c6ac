package dev.starling.internal.libp2p.swarm;

import static dev.starling.internal.libp2p.swarm.SwarmNet.MS;
import static dev.starling.internal.libp2p.swarm.SwarmNet.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SwarmConfig;
import dev.starling.internal.libp2p.swarm.SwarmNet.End;
import dev.starling.internal.libp2p.swarm.SwarmNet.Swarm;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A swarm for many peers gives free capacity to any address, and takes it back from the one that holds the most. */
final class FairSharingTest {
    private static final int LIMIT = 64;

    private final SwarmNet net = new SwarmNet(1);
    private Swarm swarm = net.swarm(1, SwarmConfig.ofMany(LIMIT));
    private int next;

    private End from(String ip, boolean busy) {
        next++;
        End end = swarm.incoming("/ip4/" + ip + "/tcp/" + next, SwarmNet.peer(1000 + next));
        swarm.give(new SwarmInput.Streams(end.link, busy ? 1 : 0));
        net.run(MS);
        return end;
    }

    private List<End> fromOneAddress(int count, String ip, boolean busy) {
        List<End> ends = new ArrayList<>();
        while (ends.size() < count) {
            ends.add(from(ip, busy));
        }
        return ends;
    }

    private List<End> fromEverywhere(int count, boolean busy) {
        List<End> ends = new ArrayList<>();
        while (ends.size() < count) {
            ends.add(from("20." + next + ".1.1", busy));
        }
        return ends;
    }

    private static long open(List<End> ends) {
        return ends.stream().filter(end -> end.kept && !end.over).count();
    }

    @Test
    void one_address_may_fill_the_table_and_yields_to_each_other_address() {
        List<End> office = fromOneAddress(LIMIT, "6.6.6.6", /* busy= */ true);
        assertThat(open(office)).isEqualTo(LIMIT);
        assertThat(from("6.6.6.6", /* busy= */ true).code).isEqualTo("too-many");
        List<End> others = fromEverywhere(50, /* busy= */ false);
        assertThat(open(others)).isEqualTo(50);
        assertThat(open(office)).isEqualTo(LIMIT - 50);
    }

    @Test
    void two_addresses_end_with_equal_shares() {
        List<End> first = fromOneAddress(LIMIT, "6.6.6.6", /* busy= */ true);
        List<End> second = fromOneAddress(LIMIT, "7.7.7.7", /* busy= */ true);
        assertThat(open(first)).isEqualTo(LIMIT / 2);
        assertThat(open(second)).isEqualTo(LIMIT / 2);
    }

    @Test
    void old_idle_connections_go_before_young_busy_ones() {
        List<End> idle = fromEverywhere(LIMIT / 2, /* busy= */ false);
        List<End> busy = fromEverywhere(LIMIT, /* busy= */ true);
        assertThat(open(busy)).isEqualTo(LIMIT);
        assertThat(idle).allMatch(end -> end.code.equals("evicted"));
    }

    @Test
    void trimming_closes_no_busy_connection() {
        List<End> busy = fromEverywhere(LIMIT, /* busy= */ true);
        net.run(600 * SECOND);
        assertThat(open(busy)).isEqualTo(LIMIT);
    }

    @Test
    void trimming_takes_from_the_address_that_has_the_most() {
        List<End> office = fromOneAddress(LIMIT / 2, "6.6.6.6", /* busy= */ false);
        List<End> others = fromEverywhere(LIMIT / 2, /* busy= */ false);
        net.run(60 * SECOND);
        assertThat(open(others)).isEqualTo(LIMIT / 2);
        assertThat(open(office)).isLessThan(LIMIT / 2);
    }

    @Test
    void spare_connections_keep_the_low_watermarks_and_others_stay() {
        swarm = net.swarm(2, SwarmConfig.ofMany(2048));
        List<End> used = fromEverywhere(50, /* busy= */ false);
        swarm.machine.setSpareTest(link -> used.stream().noneMatch(end -> end.link == link));
        List<End> spare = fromEverywhere(150, /* busy= */ false);
        net.run(60 * SECOND);
        assertThat(open(used)).isEqualTo(50);
        assertThat(open(spare)).isBetween(104L, 128L);
    }
}
