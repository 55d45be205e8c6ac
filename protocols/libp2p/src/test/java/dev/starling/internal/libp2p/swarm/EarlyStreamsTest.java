package dev.starling.internal.libp2p.swarm;

import static dev.starling.internal.libp2p.swarm.ConnectionPair.MS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** js-libp2p aborts a connection on which more than ten streams arrive during its upgrade. */
class EarlyStreamsTest {
    /** Without a multiplexer in the Noise extension, the handshake does not reveal that the listener is Starling. */
    private final ConnectionPair pair = ConnectionPair.of(
                    ConnectionPair.setup(true, Optional.empty(), false),
                    ConnectionPair.setup(false, Optional.empty(), false))
            .begin()
            .run(1000 * MS);

    private void open(int streams) {
        for (int token = 1; token <= streams; token++) {
            pair.dialer.give(new ConnectionInput.Open(token, List.of("/echo/1")));
        }
    }

    @Test
    void a_dialer_opens_eight_streams_before_the_first_response_and_the_rest_after_it() {
        open(24);

        pair.run(pair.latencyNs + MS);
        assertThat(pair.listener.all(ConnectionOutput.Accepted.class)).hasSize(8);

        pair.run(2 * pair.latencyNs);
        assertThat(pair.listener.all(ConnectionOutput.Accepted.class)).hasSize(24);
    }

    @Test
    void the_requests_that_wait_are_refused_if_the_connection_ends() {
        open(24);

        pair.dialer.give(new ConnectionInput.Abort());

        assertThat(pair.dialer.all(ConnectionOutput.Refused.class)).hasSize(16);
    }
}
