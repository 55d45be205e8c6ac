package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A graceful close waits for the acknowledgement of the last data. */
@Tag("system")
@Timeout(60)
final class DeliveryProbeTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @Test
    @Tag("slow")
    void acknowledgements_of_earlier_data_do_not_end_a_connection_whose_last_packet_is_lost() throws Exception {
        CompletableFuture<Integer> received = new CompletableFuture<>();
        try (QuicPeers peers = new QuicPeers()) {
            Peer server = peers.listening(QuicOptions.DEFAULT);
            server.handle("/sink", stream -> {
                stream.write(new byte[1]);
                stream.closeWrite();
                received.complete(stream.readAll(10_000).length);
            });
            try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(100), 1)) {
                Connection connection = peers.peer(QuicOptions.DEFAULT, options -> {})
                        .connect(List.of(QuicPeers.behind(path, server)), SOON);
                Stream stream = connection.open("/sink");
                assertThat(stream.readAll(1)).hasSize(1);
                int passed = path.passed.get();
                stream.write(new byte[3000]);
                Eventually.holds(SOON, () -> path.passed.get() >= passed + 3);

                path.mute();
                stream.write(new byte[500]);
                stream.close();
                connection.close();
                Eventually.holds(SOON, () -> path.lost.get() > 0);
                path.restore();

                assertThat(received.get(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(3500);
            }
        }
    }
}
