package dev.starling.net.quic;

import static dev.starling.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import dev.starling.peer.Peer;
import dev.starling.peer.flow.ReadGrace;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A graceful close leaves another implementation time to read what it has acknowledged. */
@Timeout(60)
final class ReadGraceTest {
    private static final long MS = 1_000_000;

    private final ReadGrace grace = new ReadGrace();

    @Test
    void the_wait_grows_with_the_data_up_to_the_largest_window() {
        grace.update(0, 8_000_000, 0);
        assertThat(grace.isOver(1049 * MS)).isFalse();
        assertThat(grace.deadlineNs()).isEqualTo(1050 * MS);
        assertThat(grace.isOver(1050 * MS)).isTrue();
        assertThat(grace.deadlineNs()).isEqualTo(Env.NEVER);

        grace.update(4, 1L << 40, 2000 * MS);
        assertThat(grace.isOver(4200 * MS)).isTrue();
    }

    @Test
    void a_fin_after_the_data_ends_the_wait() {
        grace.update(0, 8_000_000, 0);
        grace.update(0, 0, MS);
        assertThat(grace.isOver(MS)).isTrue();
    }

    @Test
    @Tag("system")
    void a_connection_outlasts_the_acknowledgement_of_data_that_is_not_read() throws Exception {
        CompletableFuture<Long> beganNs = new CompletableFuture<>();
        try (QuicPeers peers = new QuicPeers();
                RawPeer raw = new RawPeer()) {
            Peer server = peers.listening(QuicOptions.DEFAULT);
            server.handle("/download", stream -> {
                stream.write(new byte[799_000]);
                beganNs.complete(System.nanoTime());
                stream.write(new byte[1000]);
                stream.close();
                stream.connection().close();
            });
            QuicChannel connection = raw.dial(QuicPeers.port(server));
            QuicStreamChannel stream = RawPeer.open(connection, QuicStreamType.BIDIRECTIONAL);
            stream.config().setAutoRead(false);
            RawPeer.write(stream, RawPeer.beginning("/download"));

            assertThat(connection.closeFuture().await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - beganNs.get())).isGreaterThan(Duration.ofMillis(149));
        }
    }
}
