package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A connection is replaced when its way has gone, and never because somebody is late (docs/protocol/liveness.md). */
class LostWaysTest {
    private static final String ECHO = "/echo/1.0.0";

    private static final class Homes implements AutoCloseable {
        final SimulatedWorld world;
        final Peer relay;
        final Peer one;
        final Peer other;

        private final Duration keepAlive;

        Homes(long seed, Duration lag, double loss) {
            this(seed, lag, loss, Duration.ofSeconds(20));
        }

        Homes(long seed, Duration lag, double loss, Duration keepAlive) {
            this.keepAlive = keepAlive;
            world = SimulatedWorld.seeded(seed)
                    .latency(Duration.ofMillis(10), Duration.ofMillis(40))
                    .loss(loss)
                    .loopLag(lag);
            relay = world.peer(options -> options.srp(false)
                    .listen("/ip4/0.0.0.0/tcp/4001")
                    .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE))));
            one = home();
            other = home();
            other.handle(ECHO, stream -> {
                while (true) {
                    stream.write(stream.readExactly(1));
                }
            });
            world.run(Duration.ofSeconds(60));
        }

        private Peer home() {
            world.nextNat(NatKind.parse("prc").orElseThrow());
            return world.peer(options -> options.srp(false)
                    .listen("/ip4/0.0.0.0/tcp/4001")
                    .keepAliveInterval(keepAlive)
                    .bootstrap(relay.addresses().getFirst().toString()));
        }

        long counted(String name) {
            long all = 0;
            for (Peer peer : List.of(relay, one, other)) {
                all += peer.status().counters().getOrDefault("host." + name, 0L);
            }
            return all;
        }

        @Override
        public void close() {
            world.close();
        }
    }

    /** Four loops are between a question and its answer: together they stay below the ten seconds after which the muxer gives up. */
    @ParameterizedTest
    @CsvSource({"0, 0.02", "1000, 0", "2000, 0", "2000, 0.01", "0, 0.05", "500, 0.1"})
    @Tag("slow")
    void whoever_is_late_keeps_his_streams(int lagMs, double loss) {
        long doubts = 0;
        for (int seed = 1; seed <= 3; seed++) {
            try (Homes homes = new Homes(seed, Duration.ofMillis(lagMs), loss)) {
                try (Stream stream = homes.one.open(homes.other.peerId(), ECHO)) {
                    stream.timeout(Duration.ofMinutes(5));
                    for (int i = 0; i < 600; i++) {
                        stream.write(new byte[] {(byte) i});
                        assertThat(stream.readExactly(1)).containsExactly((byte) i);
                        homes.world.sleep(Duration.ofMillis(50));
                    }
                }
                doubts += homes.counted("way-silent");
                assertThat(homes.counted("way-lost")).as("seed %d", seed).isZero();
            }
        }
        if (lagMs >= 1000) {
            assertThat(doubts).isPositive();
        }
    }

    @Test
    void many_peers_that_fall_silent_while_the_relay_answers_are_not_all_called_again_at_once() {
        try (Homes homes = new Homes(1, Duration.ZERO, 0)) {
            List<Peer> others =
                    IntStream.range(0, 10).mapToObj(i -> homes.home()).toList();
            homes.world.run(Duration.ofSeconds(2));
            List<Stream> streams = new ArrayList<>();
            for (Peer other : others) {
                other.handle(ECHO, stream -> stream.readAll(100));
                homes.one.connect(List.of(Multiaddr.parse("/p2p/" + other.peerId())), Duration.ofSeconds(5));
                homes.world.run(Duration.ofSeconds(1));
                streams.add(homes.one.open(other.peerId(), ECHO));
            }
            others.forEach(homes.world::crash);
            streams.forEach(stream -> stream.write(new byte[1]));
            homes.world.run(Duration.ofSeconds(8));
            assertThat(homes.counted("way-silent")).isGreaterThanOrEqualTo(10);
            assertThat(homes.counted("way-not-found-again")).isBetween(1L, 5L);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 5, 8, 10", "true, 5, 8, 10", "false, 20, 23, 30", "true, 20, 23, 30"})
    void an_idle_host_is_called_again_soon_after_its_routers_restart(
            boolean elsewhere, int keepAliveS, int boundS, int timeoutS) {
        for (int seed = 1; seed <= Tier.seeds(5); seed++) {
            try (Homes homes = new Homes(seed, Duration.ZERO, 0, Duration.ofSeconds(keepAliveS))) {
                homes.world.run(Duration.ofSeconds(seed));
                homes.world.simulator().rebootNat(homes.world.node(homes.other), elsewhere);
                Duration gone = homes.world.elapsed();
                homes.one.connect(
                        List.of(Multiaddr.parse("/p2p/" + homes.other.peerId())), Duration.ofSeconds(timeoutS));
                assertThat(homes.world.elapsed().minus(gone))
                        .as("seed %d", seed)
                        .isLessThan(Duration.ofSeconds(boundS));
            }
        }
    }

    @Test
    void a_peer_is_closed_soon_although_its_way_has_gone_under_a_ping() {
        try (Homes homes = new Homes(1, Duration.ZERO, 0)) {
            Connection connection =
                    homes.one.connect(List.of(Multiaddr.parse("/p2p/" + homes.other.peerId())), Duration.ofSeconds(5));
            connection.ping(Duration.ofSeconds(1));
            homes.world.simulator().add(Rule.always(Rule.Verdict.DROP));
            assertThatExceptionOfType(PeerException.class).isThrownBy(() -> connection.ping(Duration.ofSeconds(1)));
            Duration began = homes.world.elapsed();
            homes.one.close();
            assertThat(homes.world.elapsed().minus(began)).isLessThanOrEqualTo(Duration.ofSeconds(4));
        }
    }

    @Test
    void what_an_application_has_written_is_waited_for_through_a_longer_silence() {
        try (Homes homes = new Homes(1, Duration.ZERO, 0)) {
            List<Integer> read = new ArrayList<>();
            homes.relay.handle("/sink", stream -> read.add(stream.readAll(1 << 20).length));
            try (Stream stream = homes.one.open(homes.relay.peerId(), "/sink")) {
                homes.world.run(Duration.ofSeconds(1));
                Duration now = homes.world.elapsed();
                homes.world.simulator().add(Rule.always(Rule.Verdict.DROP).during(now, now.plusSeconds(6)));
                stream.write(new byte[1000]);
            }
            homes.one.close();
            assertThat(read).containsExactly(1000);
        }
    }

    @Test
    void a_stream_whose_way_has_gone_is_told_so_and_the_next_one_takes_another() {
        try (Homes homes = new Homes(1, Duration.ZERO, 0)) {
            List<String> ends = new ArrayList<>();
            Connection before;
            try (Stream stream = homes.one.open(homes.other.peerId(), ECHO)) {
                before = stream.connection();
                stream.write(new byte[1]);
                stream.readExactly(1);
                homes.world.simulator().rebootNat(homes.world.node(homes.other), true);
                Duration gone = homes.world.elapsed();
                stream.write(new byte[1]);
                try {
                    stream.readExactly(1);
                } catch (PeerException told) {
                    ends.add(told.getMessage());
                }
                assertThat(homes.world.elapsed().minus(gone)).isLessThan(Duration.ofSeconds(2));
            }
            assertThat(ends).singleElement().asString().contains("its network path failed");
            try (Stream stream = homes.one.open(homes.other.peerId(), ECHO)) {
                assertThat(stream.connection().number()).isNotEqualTo(before.number());
                stream.write(new byte[] {7});
                assertThat(stream.readExactly(1)).containsExactly((byte) 7);
            }
        }
    }
}
