package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What strangers may begin, how long it may take, and what becomes of connections on which nothing is said. */
@Timeout(60)
@Tag("system")
class QuicLimitsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final Duration IDLE = Duration.ofSeconds(3);
    private static final Duration NEVER = Duration.ofMinutes(10);
    private static final QuicOptions NO_TIMEOUTS = QuicOptions.DEFAULT.times(NEVER, NEVER);

    private final QuicPeers peers = new QuicPeers();

    @AfterEach
    void close() {
        peers.close();
        assertThat(peers.failures).isEmpty();
    }

    /** Starts handshakes that never complete, because the path drops the responses. Returns when the server has answered each. */
    private List<Thread> stuck(int count, LossyPath path, Peer server) {
        List<Thread> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Peer stranger = peers.peer(NO_TIMEOUTS, options -> {});
            all.add(Thread.ofVirtual()
                    .start(() -> assertThatExceptionOfType(PeerException.class)
                            .isThrownBy(() -> stranger.connect(List.of(QuicPeers.behind(path, server)), NEVER))));
        }
        Eventually.holds(() -> path.answeredClients() >= count);
        return all;
    }

    private static void cancel(List<Thread> all) throws InterruptedException {
        for (Thread one : all) {
            one.interrupt();
            one.join();
        }
    }

    @Test
    void handshakes_of_one_address_are_few_at_a_time() throws Exception {
        Peer client = peers.peer(QuicOptions.DEFAULT, options -> {});
        Peer server = peers.listening(NO_TIMEOUTS.handshakes(512, 2, 512));
        Connection before = client.connect(server.addresses(), SOON);
        // The server finishes its side of the handshake after the client does.
        assertThat(before.ping(SOON)).isPositive();
        assertThat(peers.refused(server)).isZero();
        Peer late = peers.peer(QuicOptions.DEFAULT, options -> {});
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1).deaf()) {
            List<Thread> strangers = stuck(2, path, server);
            // The server keeps both handshakes open even if their clients give up.
            path.cut();
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(() -> late.connect(server.addresses(), Duration.ofMillis(300)));
            assertThat(before.ping(SOON)).isPositive();
            cancel(strangers);
        }
    }

    @Test
    void handshakes_that_do_not_complete_time_out_and_free_their_slots() throws Exception {
        Peer server =
                peers.listening(QuicOptions.DEFAULT.handshakes(512, 2, 512).times(NEVER, Duration.ofMillis(1500)));
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1).deaf()) {
            List<Thread> strangers = stuck(2, path, server);
            // Only the server's handshake timeout can end them now.
            path.cut();
            Eventually.holds(() -> peers.refused(server) >= 2);
            cancel(strangers);
        }
        // On a busy machine a valid handshake can exceed the short timeout too, so the client may try again.
        Eventually.passes(() -> assertThatNoException().isThrownBy(() -> {
            Peer late = peers.peer(QuicOptions.DEFAULT, options -> {});
            assertThat(late.connect(server.addresses(), SOON).ping(SOON)).isPositive();
        }));
    }

    @Test
    void with_many_handshakes_under_way_only_those_who_get_answers_count() throws Exception {
        Peer client = peers.peer(QuicOptions.DEFAULT, options -> {});
        Peer server = peers.listening(NO_TIMEOUTS.handshakes(512, 1, 0));
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1).deaf()) {
            List<Thread> strangers = stuck(4, path, server);
            assertThat(client.connect(server.addresses(), SOON).ping(SOON)).isPositive();
            cancel(strangers);
        }
    }

    @Test
    @Tag("slow")
    void a_connection_on_which_nothing_is_said_stays_until_the_way_is_gone() throws Exception {
        QuicOptions short_ = QuicOptions.DEFAULT.times(IDLE, Duration.ofSeconds(10));
        CompletableFuture<ConnectionEvent.Closed> there = new CompletableFuture<>();
        CompletableFuture<ConnectionEvent.Closed> here = new CompletableFuture<>();
        Peer server = peers.peer(
                short_,
                options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1").onConnection(event -> closed(event, there)));
        Peer client = peers.peer(short_, options -> options.onConnection(event -> closed(event, here)));
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1)) {
            Connection connection = client.connect(List.of(QuicPeers.behind(path, server)), SOON);
            connection.identified().await(SOON);
            Thread.sleep(3 * IDLE.toMillis());
            assertThat(connection.isOpen()).isTrue();
            assertThat(connection.ping(SOON)).isPositive();
            path.cut();
            assertThat(there.get(20, TimeUnit.SECONDS).code()).isEqualTo("timeout");
            assertThat(here.get(20, TimeUnit.SECONDS).code()).isEqualTo("timeout");
        }
    }

    private static void closed(ConnectionEvent event, CompletableFuture<ConnectionEvent.Closed> told) {
        if (event instanceof ConnectionEvent.Closed closed) {
            told.complete(closed);
        }
    }
}
