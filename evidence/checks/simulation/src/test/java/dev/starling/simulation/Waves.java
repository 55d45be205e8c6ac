package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.rpc.RpcException;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.Accounts;
import dev.starling.testing.accounts.Accounts.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs a workload of ten times a feature's limits on the same peers. Each wave exceeds the limits once, and ends its operations in every
 * way. Besides the usual checks, no account may grow with the waves, which also covers those that are retained.
 */
final class Waves {
    static final Duration TIMEOUT = ofSeconds(10);

    private static final int COUNT = 10;
    private static final int PER_SAMPLE = 3;

    interface Work {
        void run(int number) throws Exception;
    }

    final SimulatedWorld world = SimulatedWorld.seeded(Long.getLong("starling.seed", 1));

    private final List<Peer> peers = new ArrayList<>();

    Waves() {
        world.onPeer(peers::add);
    }

    Peer peer() {
        return peer(options -> {});
    }

    /** Opens a peer that listens on TCP and QUIC, and does not log the limits that it reaches. */
    Peer peer(Consumer<PeerOptions> more) {
        return world.peer(options -> more.accept(
                quiet(options).srp(false).listen("/ip4/0.0.0.0/tcp/4001").listen("/ip4/0.0.0.0/udp/4001/quic-v1")));
    }

    static PeerOptions quiet(PeerOptions options) {
        return options.protocol(new LogRedirection((level, line) -> {}));
    }

    static void abort(Connection connection) {
        HostConnection hosted = (HostConnection) connection;
        hosted.loop().execute(() -> hosted.abort("test", "aborted by the test"));
    }

    /** Runs operations at the same time, and returns the number that did not fail with an exception of the network. */
    int atOnce(int count, Work operation) {
        List<Boolean> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = i;
            world.spawn("operation " + i, () -> results.add(succeeds(operation, number)));
        }
        assertThat(world.runUntil(() -> results.size() == count, ofMinutes(5)))
                .as("all operations end")
                .isTrue();
        return Collections.frequency(results, true);
    }

    private static boolean succeeds(Work operation, int number) {
        try {
            operation.run(number);
            return true;
        } catch (PeerException | RpcException | IOException e) {
            return false;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Requires that a peer has reached a limit at least as often as there are waves. */
    static void assertReached(Peer peer, String limit) {
        assertThat(peer.status().counters().getOrDefault("limits." + limit, 0L))
                .as(limit)
                .isGreaterThanOrEqualTo(COUNT);
    }

    /** Runs the waves. Only the accounts with the given prefixes may grow, because they are caches that the workload does not fill. */
    void run(Work wave, String... caches) throws Exception {
        List<Map<String, Long>> samples = new ArrayList<>();
        for (int number = 0; number < COUNT; number++) {
            wave.run(number);
            world.run(TIMEOUT);
            if (number > 0 && number % PER_SAMPLE == 0) {
                Accounts.check(world, Stage.IDLE, List.of());
                samples.add(Accounts.list(world));
            }
        }
        Map<String, List<Long>> growing = new TreeMap<>();
        for (String name : samples.getLast().keySet()) {
            List<Long> totals = samples.stream()
                    .map(sample -> sample.getOrDefault(name, 0L))
                    .toList();
            if (IntStream.range(1, totals.size()).allMatch(i -> totals.get(i) > totals.get(i - 1))
                    && Arrays.stream(caches).noneMatch(name::startsWith)) {
                growing.put(name, totals);
            }
        }
        assertThat(growing).as("the accounts that grow with the waves").isEmpty();
        peers.stream().filter(world::contains).forEach(peer -> world.host(peer).disconnect(ofHours(1)));
        world.run(ofMinutes(2));
        Accounts.check(world, Stage.DISCONNECTED, List.of());
    }
}
