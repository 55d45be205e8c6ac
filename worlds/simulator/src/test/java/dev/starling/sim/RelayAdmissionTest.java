package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.AllowList;
import dev.starling.config.CircuitLimit;
import dev.starling.config.Refusal;
import dev.starling.config.RelayLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The allow-list and the total limits of a relay, which can change while it runs. */
final class RelayAdmissionTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final RelayLimits LIMITS = RelayLimits.DEFAULT.circuit(CircuitLimit.NONE);
    private static final String SINK = "/sink/1";

    private final SimulatedWorld world = SimulatedWorld.seeded(11);
    private final RelayService service = new RelayService(LIMITS);
    private final List<Refusal> refusals = new ArrayList<>();
    private final Peer relay = world.peer(
            options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").protocol(service));

    RelayAdmissionTest() {
        service.onRefusal(refusals::add);
    }

    @AfterEach
    void close() {
        world.close();
    }

    private Peer behindNat() {
        world.nextNat(NatKind.SYM);
        Peer peer = world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .bootstrap(relay.addresses().getFirst().toString()));
        world.run(Duration.ofSeconds(5));
        return peer;
    }

    private Connection connect(Peer from, Peer to) {
        return from.connect(List.of(Multiaddr.parse("/p2p/" + to.peerId())), SOON);
    }

    private void allowOnly(Peer peer) {
        service.configure(
                LIMITS,
                ServicePolicy.OPEN.allowed(AllowList.parse(List.of(peer.peerId().toString()))));
        world.run(Duration.ofSeconds(1));
    }

    private Map<String, Long> counters() {
        Pending<Map<String, Long>> answer = world.pending();
        ProtocolHost.of(relay).eventLoop().execute(() -> answer.complete(service.counters()));
        return answer.await(SOON).orElseThrow();
    }

    @Test
    void an_unlisted_peer_gets_no_reservation_but_reaches_a_listed_one() {
        Peer listed = behindNat();
        allowOnly(listed);
        Peer unlisted = behindNat();

        assertThat(refusals.getFirst().reason()).isEqualTo(Refusal.NOT_ALLOWED);
        assertThat(refusals.getFirst().peer()).contains(unlisted.peerId());
        assertThatThrownBy(() -> connect(listed, unlisted)).isInstanceOf(PeerException.class);
        assertThat(connect(unlisted, listed).relayed()).isTrue();
        assertThat(counters()).containsEntry("reservations", 1L).containsKey("responses.reservation.permission-denied");
    }

    @Test
    void a_peer_that_is_removed_from_the_list_loses_its_reservation_and_its_circuits() {
        Peer removed = behindNat();
        Peer caller = behindNat();
        List<Duration> durations = new ArrayList<>();
        service.onCircuitClosed(durations::add);
        Connection connection = connect(caller, removed);

        allowOnly(caller);

        assertThat(connection.isOpen()).isFalse();
        assertThat(durations).hasSize(1);
        assertThat(counters())
                .containsEntry("reservations", 1L)
                .containsEntry("refused.revoked", 1L)
                .containsEntry("circuits.opened", 1L)
                .containsEntry("circuits.closed", 1L);
    }

    @Test
    void a_peer_notices_that_it_has_lost_its_reservation_and_gets_one_again_when_it_is_allowed() {
        Peer removed = behindNat();
        allowOnly(behindNat());
        assertThat(removed.awaitReachable(Duration.ofSeconds(1))).isFalse();

        service.configure(LIMITS, ServicePolicy.OPEN);
        assertThat(removed.awaitReachable(Duration.ofMinutes(6))).isTrue();
        assertThat(counters()).containsEntry("reservations", 2L);
    }

    @Test
    void a_new_limit_applies_to_the_next_reservation() {
        service.configure(
                RelayLimits.DEFAULT
                        .reservations(1)
                        .circuits(8)
                        .circuitsPerPeer(8)
                        .circuit(CircuitLimit.NONE),
                ServicePolicy.OPEN);
        behindNat();
        behindNat();
        assertThat(counters()).containsEntry("reservations", 1L).containsKey("refused.reservation-refused");

        service.configure(LIMITS, ServicePolicy.OPEN);
        behindNat();
        assertThat(counters().get("reservations")).isGreaterThan(1);
    }

    @Test
    void all_circuits_share_the_total_rate() {
        service.configure(LIMITS, ServicePolicy.OPEN.totalBytesPerSecond(20_000));
        Peer receiver = behindNat();
        List<Duration> arrivals = new ArrayList<>();
        receiver.handle(SINK, stream -> {
            stream.readAll(1 << 20);
            arrivals.add(world.elapsed());
        });
        List<Stream> streams = List.of(
                connect(behindNat(), receiver).open(SINK),
                connect(behindNat(), receiver).open(SINK));
        long bytesBefore = counters().get("bytes");
        Duration start = world.elapsed();
        for (Stream stream : streams) {
            stream.write(new byte[200_000]);
            stream.closeWrite();
        }
        assertThat(world.runUntil(() -> arrivals.size() == 2, Duration.ofSeconds(25)))
                .isTrue();

        // The peers also open further circuits, because the slow ones seem to have failed.
        Duration took = arrivals.getLast().minus(start);
        long bytes = counters().get("bytes") - bytesBefore;
        assertThat(bytes).isGreaterThan(400_000);
        assertThat(took).isBetween(Duration.ofMillis(bytes / 20 - 1_500), Duration.ofMillis(bytes / 20));
    }
}
