package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A connection survives changes of the client's address (RFC 9000 §9). */
@Tag("system")
@Timeout(60)
final class MigrationTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));

    private Connection connect(LossyPath path) {
        return world.peer(options -> options.srp(false)).connect(List.of(QuicPeers.behind(path, server)), SOON);
    }

    private void awaitMigrations(Connection connection, long count) {
        Eventually.holds(SOON, () -> {
            connection.ping(SOON);
            return server.status().counters().get("links.quic-migrations") == count;
        });
    }

    @Test
    void open_and_new_streams_work_after_each_of_ten_changes() throws Exception {
        server.handle("/echo", stream -> {
            for (byte[] piece = stream.read(); piece.length > 0; piece = stream.read()) {
                stream.write(piece);
            }
        });
        byte[] data = new byte[50_000];
        new SplittableRandom(1).nextBytes(data);
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(1), 1)) {
            Connection connection = connect(path);
            Stream lasting = connection.open("/echo");
            lasting.timeout(SOON);
            connection.ping(SOON);
            for (int change = 1; change <= 10; change++) {
                path.rebind();
                awaitMigrations(connection, change);
                lasting.write(data);
                assertThat(lasting.readExactly(data.length)).isEqualTo(data);
                try (Stream brief = connection.open("/echo")) {
                    brief.timeout(SOON);
                    brief.write(data);
                    brief.closeWrite();
                    assertThat(brief.readAll(data.length)).isEqualTo(data);
                }
            }
            lasting.closeWrite();
            assertThat(lasting.readAll(0)).isEmpty();
        }
    }

    @Test
    void a_download_resumes_although_the_client_has_nothing_to_send() throws Exception {
        server.handle("/download", stream -> stream.write(new byte[12 << 20]));
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ofMillis(10), 1);
                Stream download = connect(path).open("/download")) {
            // An idle connection would be pinged only after ten seconds.
            download.timeout(Duration.ofSeconds(8));
            download.readExactly(4 << 20);

            // The packets in flight are lost.
            path.cut();
            path.rebind();
            path.restore();

            assertThat(download.readAll(8 << 20)).hasSize(8 << 20);
            assertThat(server.status().counters()).containsEntry("links.quic-migrations", 1L);
        }
    }
}
