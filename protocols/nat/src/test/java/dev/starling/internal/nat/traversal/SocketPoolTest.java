package dev.starling.internal.nat.traversal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SocketPoolTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<DatagramOutput<String>> outputs = new ArrayList<>();
    private final SocketPool<String> pool = new SocketPool<>(2, 3);

    private List<DatagramOutput<String>> outputs() {
        List<DatagramOutput<String>> all = List.copyOf(outputs);
        outputs.clear();
        return all;
    }

    private void fill(long nowNs) {
        pool.fill(nowNs, outputs::add);
    }

    @Test
    void it_opens_its_sockets_when_they_are_needed_and_uses_those_that_the_world_gives() {
        assertThat(pool.deadlineNs()).isEqualTo(Env.NEVER);
        fill(0);
        assertThat(outputs())
                .containsExactly(
                        new DatagramOutput.OpenSocket<>(2),
                        new DatagramOutput.OpenSocket<>(3),
                        new DatagramOutput.OpenSocket<>(4));
        pool.opened(2);
        pool.opened(4);
        pool.failed(3);
        assertThat(pool.idle()).containsExactly(2, 4);
        fill(SECOND);
        assertThat(outputs()).as("what is missing").containsExactly(new DatagramOutput.OpenSocket<>(5));
    }

    @Test
    void idle_sockets_are_closed_after_half_a_minute_and_those_that_reach_a_peer_stay() {
        fill(0);
        List.of(2, 3, 4).forEach(pool::opened);
        assertThat(pool.take(3)).isTrue();
        assertThat(pool.take(3)).as("a peer that was reached again").isTrue();
        outputs();
        pool.closeUnused(30 * SECOND - 1, outputs::add);
        assertThat(outputs()).isEmpty();
        assertThat(pool.deadlineNs()).isEqualTo(30 * SECOND);
        pool.closeUnused(30 * SECOND, outputs::add);
        assertThat(outputs()).containsExactly(new DatagramOutput.CloseSocket<>(2), new DatagramOutput.CloseSocket<>(4));
        assertThat(pool.owns(3)).isTrue();
        pool.release(3, outputs::add);
        assertThat(outputs()).containsExactly(new DatagramOutput.CloseSocket<>(3));
        assertThat(pool.owns(3)).isFalse();
    }

    @Test
    void a_bounded_number_of_sockets_reaches_peers() {
        int taken = 0;
        for (int round = 0; round < 30; round++) {
            fill(0);
            for (DatagramOutput<String> output : outputs()) {
                int socket = ((DatagramOutput.OpenSocket<String>) output).socket();
                pool.opened(socket);
                taken += pool.take(socket) ? 1 : 0;
            }
        }
        assertThat(taken).isEqualTo(64);
    }
}
