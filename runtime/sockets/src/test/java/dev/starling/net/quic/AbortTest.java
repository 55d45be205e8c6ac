package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The remote peer learns of an abort without waiting for its idle timeout (RFC 9000 §10.2). */
@Tag("system")
@Timeout(60)
final class AbortTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    @Test
    void connection_close_is_sent_although_an_upload_fills_the_congestion_window() throws Exception {
        try (RealWorld world = RealWorld.open()) {
            Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));
            CountDownLatch flowing = new CountDownLatch(1);
            server.handle("/upload", stream -> {
                stream.readExactly(100_000);
                flowing.countDown();
                stream.readAll(64 << 20);
            });
            try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(40), 1)) {
                Connection connection = world.peer(options -> options.srp(false))
                        .connect(List.of(QuicPeers.behind(path, server)), SOON);
                Thread upload = Thread.ofVirtual()
                        .uncaughtExceptionHandler((thread, aborted) -> {})
                        .start(() -> connection.open("/upload").write(new byte[64 << 20]));
                flowing.await();

                HostConnection own = (HostConnection) connection;
                own.loop().execute(() -> own.abort("cancelled", "the user has cancelled"));

                Eventually.holds(SOON, () -> server.connections().isEmpty());
                assertThat(upload.join(SOON)).isTrue();
            }
        }
    }
}
