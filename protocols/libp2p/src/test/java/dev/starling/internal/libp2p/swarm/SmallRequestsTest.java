package dev.starling.internal.libp2p.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SmallRequestsTest {
    private static final long ROUND_TRIP_NS = 100 * ConnectionPair.MS;
    private static final long STREAM = 1;

    private final List<byte[]> records = new ArrayList<>();

    /** @param extensions whether the listener's Noise payload has extensions */
    private ConnectionPair connect(boolean extensions) {
        ConnectionPair pair = ConnectionPair.of(
                ConnectionPair.setup(true, Optional.empty(), true),
                ConnectionPair.setup(false, Optional.empty(), extensions));
        pair.begin().run(10 * ROUND_TRIP_NS);
        pair.dialer.wire = record -> {
            records.add(record);
            return record;
        };
        return pair;
    }

    private static void request(ConnectionPair pair, String... parts) {
        pair.dialer.give(new ConnectionInput.Open(1, List.of("/sink/1")));
        for (String part : parts) {
            pair.dialer.write(STREAM, part.getBytes(StandardCharsets.UTF_8));
        }
        pair.dialer.give(new ConnectionInput.Finish(STREAM));
    }

    @ParameterizedTest
    @CsvSource({"true, false, 1", "false, true, 1", "false, false, 0"})
    void a_fin_precedes_the_confirmation_only_if_the_handshake_or_the_driver_allows_it(
            boolean handshake, boolean driver, int earlyFins) {
        ConnectionPair pair = connect(handshake);
        if (driver) {
            pair.dialer.machine.multiplexed().allowEarlyFin();
        }
        request(pair, "hello");

        assertThat(pair.run(ROUND_TRIP_NS).listener.all(ConnectionOutput.Finished.class))
                .hasSize(earlyFins);
        assertThat(pair.run(ROUND_TRIP_NS).listener.all(ConnectionOutput.Finished.class))
                .hasSize(1);
        assertThat(pair.listener.text(STREAM)).isEqualTo("hello");
    }

    @Test
    void the_frames_of_a_corked_request_share_one_record() {
        ConnectionPair pair = connect(/* extensions= */ true);
        pair.dialer.machine.cork();
        request(pair, "hello");
        assertThat(records).isEmpty();

        pair.dialer.machine.uncork(pair.dialer);

        assertThat(records).hasSize(1);
        assertThat(pair.run(ROUND_TRIP_NS).listener.text(STREAM)).isEqualTo("hello");
    }

    @Test
    void a_large_write_is_not_held_back_and_does_not_overtake_corked_frames() {
        ConnectionPair pair = connect(/* extensions= */ true);
        pair.dialer.machine.cork();
        String large = "x".repeat(20_000);
        request(pair, "first", large, "held");

        assertThat(pair.run(ROUND_TRIP_NS).listener.text(STREAM)).isEqualTo("first" + large);
    }

    @Test
    void closing_sends_the_corked_frames() {
        ConnectionPair pair = connect(/* extensions= */ true);
        pair.dialer.machine.cork();
        request(pair, "hello");
        pair.dialer.give(new ConnectionInput.Abort());

        assertThat(pair.run(ROUND_TRIP_NS).listener.text(STREAM)).isEqualTo("hello");
        assertThat(pair.listener.closed()).isPresent();
    }
}
