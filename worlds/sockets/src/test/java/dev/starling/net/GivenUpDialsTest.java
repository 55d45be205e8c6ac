package dev.starling.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.testing.Eventually;
import dev.starling.testing.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dials that their caller gives up at any moment, the moment of success among them; evidence/system/endurance does it by the thousands. */
@Timeout(120)
@Tag("system")
class GivenUpDialsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int DIALS = 400;
    private static final int AT_A_TIME = 32;

    @ParameterizedTest
    @ValueSource(strings = {"/tcp/0", "/udp/0/quic-v1"})
    void dials_given_up_at_any_moment_leave_no_connection_that_nobody_knows_of(String transport)
            throws InterruptedException {
        try (RealWorld world = RealWorld.open((text, cause) -> {})) {
            Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1" + transport));
            Peer client = world.peer(options -> {});
            client.dialNewConnection(server.addresses(), SOON).close();
            awaitNothing(server, client);
            Map<String, Integer> before = held(server, client);
            AtomicInteger turn = new AtomicInteger();
            List<Thread> workers = new ArrayList<>();
            for (int worker = 0; worker < AT_A_TIME; worker++) {
                Random random = new Random(worker);
                workers.add(Thread.ofVirtual().start(() -> {
                    while (turn.getAndIncrement() < DIALS) {
                        giveUp(client, server.addresses(), random.nextInt(random.nextInt(8) == 0 ? 200_000 : 6_000));
                    }
                }));
            }
            for (Thread worker : workers) {
                worker.join();
            }
            awaitNothing(server, client);
            assertThat(client.connections()).isEmpty();
            assertThat(server.connections()).isEmpty();
            Eventually.passes(() -> {
                Map<String, Integer> after = held(server, client);
                assertThat(after).containsKey("client.streamHost.swarm.established.draining");
                after.entrySet().removeIf(entry -> entry.getValue() <= before.getOrDefault(entry.getKey(), 0));
                assertThat(after).isEmpty();
            });
        }
    }

    private static void giveUp(Peer client, List<Multiaddr> to, int afterUs) {
        Thread dialer = Thread.ofVirtual().start(() -> {
            try {
                client.dialNewConnection(to, SOON).close();
            } catch (PeerException givenUp) {
                // As wanted.
            }
        });
        LockSupport.parkNanos(1000L * afterUs);
        dialer.interrupt();
        try {
            dialer.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * As long as a QUIC connection can outlive its other end: the word that it closes is one packet, which may be lost, and
     * then half a minute without an answer ends it, counted from the last question.
     */
    private static void awaitNothing(Peer... peers) {
        Eventually.passes(Duration.ofSeconds(75), () -> {
            for (Peer peer : peers) {
                assertThat(peer.connections()).isEmpty();
                assertThat(peer.status().counters().getOrDefault("net.links-open", 0L))
                        .isZero();
            }
        });
    }

    private static Map<String, Integer> held(Peer server, Peer client) {
        Map<String, Integer> all = new TreeMap<>();
        Held.sizes(server).forEach((path, entries) -> all.put("server" + path, entries));
        Held.sizes(client).forEach((path, entries) -> all.put("client" + path, entries));
        // Of the host alone, without its datagrams; counters have names, which stay, as does what was verified of a few
        // hundred hosts.
        all.keySet()
                .removeIf(path -> !path.contains(".streamHost.")
                        || path.endsWith(".counts")
                        // Whom it leaves alone for a while, since a dial has failed before it was given up.
                        || path.contains(".machine.dialer.")
                        // What it says of itself, once for each kind of neighbour.
                        || path.contains(".self.addresses.advertisements")
                        || path.contains(".records.opened")
                        || path.contains(".streamHost.verified")
                        // A packet that arrives after its connection has closed leaves an entry in this bounded cache.
                        || path.endsWith(".guard.credits")
                        // Liveness remembers a reset connection for longer than this test waits.
                        || path.endsWith(".failures.failures")
                        || path.contains(".loops"));
        return all;
    }
}
