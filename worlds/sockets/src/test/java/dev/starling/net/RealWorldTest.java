package dev.starling.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RealWorldTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path temp;

    private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private List<Peer> seeds() {
        List<Peer> seeds = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            int number = i;
            seeds.add(world.peer(options -> {
                options.srpBootstrapNode(true).label("seed-" + number);
                seeds.forEach(seed -> options.bootstrap(seed.srpEndpoint().toString()));
            }));
        }
        return seeds;
    }

    private static String bootstrap(Peer peer) {
        return peer.srpEndpoint().toString();
    }

    @Test
    void a_message_reaches_another_peer_over_sockets() throws InterruptedException {
        List<Peer> seeds = seeds();
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        Peer listening = world.peer(options -> seeds.forEach(seed -> options.bootstrap(bootstrap(seed))));
        listening.joinGroup("birds", "secret").subscribe(message -> received.add(message.text()));
        Peer publishing = world.peer(options -> seeds.forEach(seed -> options.bootstrap(bootstrap(seed))));
        PeerGroup birds = publishing.joinGroup("birds", "secret");
        assertThat(listening.natDetection().await(PATIENCE)).isPresent();
        assertThat(publishing.natDetection().await(PATIENCE)).isPresent();

        birds.publish("chirp");

        assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("chirp");
        assertThat(publishing.status().counters().get("net.socket.sent")).isPositive();
    }

    @Test
    @Tag("system")
    void what_was_published_and_stored_is_there_in_the_next_life() {
        Path path = temp.resolve("alice");
        List<String> warnings = new ArrayList<>();
        int packets;
        try (StateFolder folder = StateFolder.open(path, warnings::add)) {
            Peer peer = world.peer(folder.identity(), options -> options.store(folder.store()));
            assertThat(peer.joinGroup("birds", "secret")
                            .publish("chirp")
                            .stored()
                            .await(PATIENCE))
                    .isPresent();
            packets = peer.status().cachePackets();
            assertThat(packets).isPositive();
            peer.close();
        }
        try (StateFolder folder = StateFolder.open(path, warnings::add)) {
            Peer peer = world.peer(folder.identity(), options -> options.store(folder.store()));
            assertThat(peer.status().cachePackets()).isEqualTo(packets);
            peer.close();
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    @Tag("system")
    void a_port_in_use_is_refused_and_leaves_the_world_usable() {
        Peer first = world.peer(options -> {});
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> world.peer(options -> options.listen(bootstrap(first))))
                .satisfies(e -> assertThat(e.code()).isEqualTo(PeerException.Code.CANNOT_BIND))
                .withMessageContaining(bootstrap(first));
        world.peer(options -> {}).close();
    }

    @Test
    @Tag("system")
    void closing_the_world_closes_its_peers_and_ends_their_threads() {
        List<Peer> peers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            peers.add(world.peer(options -> options.label("closing-test")));
            peers.getLast().srpEndpoint();
        }
        assertThat(loops()).isEqualTo(20);
        world.close();
        world.close();
        Eventually.holds(() -> loops() == 0);
        for (Peer peer : peers) {
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(() -> peer.joinGroup("birds", "secret"))
                    .satisfies(e -> assertThat(e.code()).isEqualTo(PeerException.Code.CLOSED));
        }
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> world.peer(options -> {}))
                .satisfies(e -> assertThat(e.code()).isEqualTo(PeerException.Code.CLOSED));
    }

    private static long loops() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("starling-closing-test"))
                .count();
    }

    @Test
    @Tag("system")
    void a_handler_may_wait_for_a_result_that_another_completes() throws InterruptedException {
        BlockingQueue<Optional<String>> got = new LinkedBlockingQueue<>();
        Pending<String> pending = world.pending();
        world.spawn("waiting", () -> got.add(pending.await(PATIENCE)));
        world.spawn("completing", () -> {
            world.sleep(Duration.ofMillis(1));
            pending.complete("done");
        });
        assertThat(got.poll(30, TimeUnit.SECONDS)).contains("done");
    }

    @Test
    @Tag("system")
    void closing_the_world_ends_a_handler_that_waits_again_and_again() throws InterruptedException {
        BlockingQueue<Thread> begun = new LinkedBlockingQueue<>();
        Pending<Boolean> never = world.pending();
        world.spawn("patient", () -> {
            begun.add(Thread.currentThread());
            while (!never.isDone()) {
                never.await(Duration.ofDays(1));
            }
        });
        Thread handler = begun.take();
        world.close();
        boolean ended = handler.join(Duration.ofSeconds(20));
        never.complete(true);
        assertThat(ended).isTrue();
    }

    @Test
    @Tag("system")
    void closing_the_world_ends_sleepers_and_waiters() throws InterruptedException {
        BlockingQueue<String> ended = new LinkedBlockingQueue<>();
        Thread sleeper = Thread.ofPlatform().start(() -> {
            world.sleep(Duration.ofDays(1));
            ended.add("sleeper");
        });
        Thread waiter = Thread.ofPlatform().start(() -> {
            world.pending().await(Duration.ofDays(1));
            ended.add("waiter");
        });
        world.close();
        sleeper.join();
        waiter.join();
        assertThat(ended).containsExactlyInAnyOrder("sleeper", "waiter");
    }

    @Test
    @Tag("system")
    void who_waits_for_a_peer_that_is_closed_hears_that_it_is() throws InterruptedException {
        // Without bootstrap peers it is never ready.
        Peer peer = world.peer(options -> {});
        BlockingQueue<PeerException.Code> heard = new LinkedBlockingQueue<>();
        Thread waiter = Thread.ofPlatform().start(() -> {
            try {
                peer.natDetection().await(Duration.ofDays(1));
            } catch (PeerException e) {
                heard.add(e.code());
            }
        });
        Eventually.holds(() -> waiter.getState() == Thread.State.TIMED_WAITING);
        peer.close();
        waiter.join();
        assertThat(heard).containsExactly(PeerException.Code.CLOSED);
    }

    @Test
    @Tag("system")
    void identities_differ_and_time_passes() {
        assertThat(world.newIdentity()).isNotEqualTo(world.newIdentity());
        Duration before = world.elapsed();
        world.sleep(Duration.ofMillis(2));
        assertThat(world.elapsed()).isGreaterThanOrEqualTo(before.plusMillis(2));
        assertThat(world.name()).isEqualTo("real");
    }

    @Test
    @Tag("system")
    void a_main_may_wait_until_its_world_is_closed() throws InterruptedException {
        RealWorld world = RealWorld.open();
        Thread main = Thread.ofPlatform().start(world::awaitClose);
        Eventually.holds(
                () -> main.getState() == Thread.State.TIMED_WAITING || main.getState() == Thread.State.WAITING);
        world.close();
        main.join();
        world.awaitClose();
    }

    @Test
    @Tag("system")
    void every_wait_says_that_it_was_interrupted_and_leaves_the_thread_so() {
        try (RealWorld world = RealWorld.open()) {
            Peer peer = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
            peer.handle("/silent/1", stream -> stream.read());
            Peer other = world.peer(options -> options.srp(false));
            Stream stream = other.connect(peer.addresses(), SOON).open("/silent/1");
            List<Runnable> waits = List.of(
                    () -> world.sleep(SOON),
                    () -> world.pending().await(SOON),
                    world::awaitClose,
                    stream::read,
                    () -> stream.write(new byte[8 << 20]));
            for (Runnable wait : waits) {
                Thread.currentThread().interrupt();
                assertThatExceptionOfType(PeerException.class)
                        .isThrownBy(wait::run)
                        .satisfies(e -> assertThat(e.code()).isEqualTo(PeerException.Code.INTERRUPTED))
                        .withCauseInstanceOf(InterruptedException.class);
                assertThat(Thread.interrupted()).isTrue();
            }
            assertThat(stream.connection().isOpen()).isTrue();
        }
    }

    @Test
    void a_warning_has_the_code_of_its_cause() {
        List<Throwable> causes = new ArrayList<>();
        try (RealWorld warned = RealWorld.open((text, cause) -> causes.add(cause))) {
            warned.peer(options -> options.listen("/ip4/127.0.0.1/udp/0").srp(false));
        }

        assertThat(causes)
                .singleElement()
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.UNSUPPORTED));
    }
}
