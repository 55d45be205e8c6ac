package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What strangers may begin, how long it may take, and what becomes of connections on which nothing is said. */
@Timeout(60)
class QuicLimitsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final Duration IDLE = Duration.ofMillis(1500);

    private final QuicPeers peers = new QuicPeers();

    @AfterEach
    void close() {
        peers.close();
        assertThat(peers.failures).isEmpty();
    }

    /** Begins handshakes that come to nothing, as no answer arrives. */
    private List<Thread> stuck(int count, LossyPath path, Peer server) {
        List<Thread> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Peer stranger = peers.peer(QuicOptions.DEFAULT, options -> {});
            all.add(Thread.ofVirtual()
                    .start(() -> assertThatExceptionOfType(PeerException.class)
                            .isThrownBy(() ->
                                    stranger.connect(List.of(QuicPeers.behind(path, server)), Duration.ofSeconds(2)))));
        }
        return all;
    }

    private static void awaitHandshakes(int count, LossyPath path) throws InterruptedException {
        while (path.clients() < count) {
            Thread.sleep(5);
        }
        Thread.sleep(100);
    }

    private static void join(List<Thread> all) throws InterruptedException {
        for (Thread one : all) {
            one.join();
        }
    }

    @Test
    void handshakes_of_one_address_are_few_at_a_time_and_end_in_time() throws Exception {
        Peer client = peers.peer(QuicOptions.DEFAULT, options -> {});
        Peer server = peers.listening(
                QuicOptions.DEFAULT.handshakes(512, 2, 512).times(Duration.ofSeconds(30), Duration.ofMillis(1500)));
        Connection before = client.connect(server.addresses(), SOON);
        long refused = peers.refused();
        Peer late = peers.peer(QuicOptions.DEFAULT, options -> {});
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1).deaf()) {
            List<Thread> strangers = stuck(2, path, server);
            awaitHandshakes(2, path);
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(() -> late.connect(server.addresses(), Duration.ofMillis(300)));
            assertThat(before.ping(SOON)).isPositive();
            join(strangers);
        }
        assertThat(refused).isZero();
        assertThat(late.connect(server.addresses(), SOON).ping(SOON)).isPositive();
    }

    @Test
    void with_many_handshakes_under_way_only_those_who_get_answers_count() throws Exception {
        Peer client = peers.peer(QuicOptions.DEFAULT, options -> {});
        Peer server = peers.listening(QuicOptions.DEFAULT.handshakes(512, 1, 0));
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1).deaf()) {
            List<Thread> strangers = stuck(4, path, server);
            awaitHandshakes(4, path);
            assertThat(client.connect(server.addresses(), SOON).ping(SOON)).isPositive();
            join(strangers);
        }
    }

    @Test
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
            assertThat(there.get(10, TimeUnit.SECONDS).code()).isEqualTo("timeout");
            assertThat(here.get(10, TimeUnit.SECONDS).code()).isEqualTo("timeout");
        }
    }

    private static void closed(ConnectionEvent event, CompletableFuture<ConnectionEvent.Closed> told) {
        if (event instanceof ConnectionEvent.Closed closed) {
            told.complete(closed);
        }
    }
}
