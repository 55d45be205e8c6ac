package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.nat.holepunch.PathSignallingStream;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.RelayLimit;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.reach.RelayService;
import dev.starling.testing.accounts.StillUses;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Before a relay ends a connection at its limit, both applications are told, and nothing that a stream has taken is lost. */
final class RelayLimitTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String SINK = "/sink/1";

    private final SimulatedWorld world = SimulatedWorld.seeded(11);
    private final Pending<Integer> arrived = world.pending();

    private record Pair(Peer caller, Peer called, Connection there, Connection back) {}

    @AfterEach
    void close() {
        world.close();
    }

    private Peer atHome(Peer relay) {
        world.nextNat(NatKind.SYM);
        Peer peer = world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .bootstrap(relay.addresses().getFirst().toString()));
        // The messages of a UDP traversal would use up a varying part of the circuit's limit.
        world.host(peer).impairUdp(Rule.dropLargerThan(0), Duration.ofHours(1));
        peer.handle(SINK, stream -> arrived.complete(stream.readAll(1 << 20).length));
        return peer;
    }

    private Pair pair(CircuitLimit limit) {
        Peer relay = world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .protocol(new RelayService(RelayLimits.DEFAULT.circuit(limit))));
        Peer called = atHome(relay);
        Peer caller = atHome(relay);
        world.run(Duration.ofSeconds(5));
        Connection there = caller.connect(List.of(Multiaddr.parse("/p2p/" + called.peerId())), SOON);
        world.run(Duration.ofSeconds(1));
        Connection back = called.connections().stream()
                .filter(Connection::relayed)
                .findFirst()
                .orElseThrow();
        return new Pair(caller, called, there, back);
    }

    /** Until the stream takes no more; how much it has taken. */
    private int fill(Stream stream, int piece, Duration pause) {
        int[] taken = new int[1];
        PeerException refusal = catchThrowableOfType(PeerException.class, () -> {
            while (taken[0] < 1 << 20) {
                stream.write(new byte[piece]);
                taken[0] += piece;
                world.run(pause);
            }
        });
        assertThat(refusal.code()).as(refusal.getMessage()).isEqualTo(PeerException.Code.LIMITED);
        stream.closeWrite();
        return taken[0];
    }

    @ParameterizedTest
    @CsvSource({"true,20,0,25000", "true,20,5,25000", "true,1000,0,85000", "false,1000,50,85000", "false,40000,0,80000"
    })
    void all_that_a_stream_has_taken_arrives(boolean byCaller, int piece, int pauseMs, int least) {
        Pair pair = pair(new CircuitLimit(120, 100_000));
        int taken = fill((byCaller ? pair.there : pair.back).open(SINK), piece, Duration.ofMillis(pauseMs));
        assertThat(taken).isBetween(least, 100_000);
        assertThat(arrived.await(SOON)).contains(taken);
    }

    @Test
    void also_where_the_time_runs_out() {
        Pair pair = pair(new CircuitLimit(40, 0));
        Stream stream = pair.there.open(SINK);
        int taken = fill(stream, 10, Duration.ofMillis(100));
        assertThat(taken).isBetween(3500, 3800);
        assertThat(arrived.await(SOON)).contains(taken);
    }

    @Test
    void a_write_that_is_too_long_takes_nothing_and_leaves_room_for_a_shorter_one() {
        Pair pair = pair(new CircuitLimit(120, 100_000));
        Stream stream = pair.there.open(SINK);
        assertThatThrownBy(() -> stream.write(new byte[3_000_000]))
                .hasMessageContainingAll("120 s and 100000 bytes", "none of these 3000000 bytes", "direct connection");
        stream.write(new byte[7]);
        stream.closeWrite();
        assertThat(arrived.await(SOON)).contains(7);
    }

    @Test
    @StillUses(accounts = StillUses.OPEN_STREAM, reason = "the stream stays open")
    void both_are_warned_at_three_quarters_of_the_bytes() {
        Pair pair = pair(new CircuitLimit(0, 100_000));
        RelayLimit limit = pair.back.relayLimit().orElseThrow();
        assertThat(limit.timeLeft()).isEmpty();
        pair.there.open(SINK).write(new byte[40_000]);
        world.run(Duration.ofSeconds(2));
        assertThat(limit.bytesLeft().orElseThrow()).isBetween(50_000L, 58_000L);
        assertThat(limit.nearlyReached().isDone()).isFalse();

        // Some relays add up both directions.
        pair.back.open(SINK).write(new byte[40_000]);
        assertThat(limit.nearlyReached().await(Duration.ZERO).orElseThrow()).contains("100000 bytes");
        assertThat(pair.there.relayLimit().orElseThrow().nearlyReached().await(SOON))
                .isPresent();
    }

    @Test
    void whoever_was_warned_goes_on_over_a_new_connection_while_the_old_one_ends() {
        Pair pair = pair(new CircuitLimit(40, 0));
        Stream old = pair.there.open(SINK);
        old.write(new byte[1]);
        RelayLimit limit = pair.there.relayLimit().orElseThrow();
        assertThat(limit.nearlyReached().await(Duration.ofMinutes(1))).isPresent();
        assertThat(limit.timeLeft()).contains(Duration.ofSeconds(8));
        assertThat(pair.there.isOpen()).as("ways are still looked for over it").isTrue();

        Stream next = pair.caller.open(pair.called.peerId(), SINK);
        assertThat(next.connection().number()).isNotEqualTo(pair.there.number());
        old.write(new byte[1]);
        assertThatThrownBy(old::read).hasMessageContaining("the relay carries this connection for 40 s");
        next.write(new byte[5]);
        next.closeWrite();
        assertThat(arrived.await(SOON)).contains(5);
    }

    /** What a host's own protocols write is held back by nobody. */
    @Test
    void who_does_not_keep_to_the_bytes_is_cut_off_by_the_relay() {
        Pair pair = pair(new CircuitLimit(0, 20_000));
        HostConnection there = (HostConnection) pair.there;
        StreamUse.Result<Boolean> flood = new StreamUse.Result<>() {
            @Override
            public void opened(OpenedStream stream) {
                stream.write(ByteBuffer.allocate(30_000));
                stream.finish();
            }

            @Override
            public void ended(String code, String reason) {}
        };
        there.loop().execute(() -> there.open(List.of(SINK), new StreamUse<>(new PathSignallingStream(), flood)));
        assertThat(world.runUntil(() -> !there.isOpen() && !pair.back.isOpen(), Duration.ofSeconds(2)))
                .isTrue();
        assertThat(arrived.isDone()).isFalse();
    }

    @Test
    void a_relay_without_limits_names_none() {
        Pair pair = pair(CircuitLimit.NONE);
        assertThat(pair.there.relayLimit()).isEmpty();
        assertThat(pair.back.relayLimit()).isEmpty();
    }

    @Test
    void the_milliseconds_of_js_libp2p_are_not_taken_for_seconds() {
        RelayLimit limit = pair(new CircuitLimit(120_000, 0)).there.relayLimit().orElseThrow();
        assertThat(limit.timeLeft().orElseThrow()).isBetween(Duration.ofSeconds(110), Duration.ofSeconds(120));
        RelayLimit day = pair(new CircuitLimit(86_400, 0)).there.relayLimit().orElseThrow();
        assertThat(day.timeLeft().orElseThrow()).isGreaterThan(Duration.ofHours(23));
    }

    @Test
    void whose_answer_does_not_fit_resets_the_stream_and_the_asker_is_told_of_the_limit() {
        Pair pair = pair(new CircuitLimit(120, 100_000));
        pair.called.handle("/echo/1", stream -> {
            try {
                stream.write(stream.readExactly(60_000));
            } catch (PeerException limited) {
                stream.reset();
            }
        });
        Stream stream = pair.there.open("/echo/1");
        stream.write(new byte[60_000]);
        assertThatThrownBy(() -> stream.readExactly(1)).hasMessageContainingAll("reset", "120 s and 100000 bytes");
    }
}
