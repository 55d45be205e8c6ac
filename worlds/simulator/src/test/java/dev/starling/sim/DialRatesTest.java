package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.autonat.AutoNatV1Stream;
import dev.starling.internal.libp2p.autonat.DialBackResult;
import dev.starling.internal.libp2p.autonat.DialRequestClient;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How often an AutoNAT server dials for one peer, for all, and elsewhere than to who asks. */
class DialRatesTest {
    private static final Duration MOMENT = Duration.ofMillis(50);

    private final SimulatedWorld world = SimulatedWorld.seeded(14).latency(Duration.ofMillis(1), Duration.ofMillis(1));
    private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    private final List<DialBackResult.Outcome> verdicts = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    /** It does not listen, and so asks nothing by itself. A public host refuses a dial at once, a router lets it wait. */
    private Peer asker(NatKind nat) {
        Peer peer = world.nextNat(nat).peer(options -> options.srp(false));
        peer.connect(server.addresses(), Duration.ofSeconds(5));
        world.run(MOMENT);
        return peer;
    }

    private Multiaddr at(Peer asker) {
        Multiaddr seen = server.connections().stream()
                .filter(one -> one.remote().equals(asker.peerId()))
                .findFirst()
                .orElseThrow()
                .remoteAddress();
        return Multiaddr.parse("/ip4/" + seen.endpoint().orElseThrow().ip() + "/tcp/5000");
    }

    private List<OpenedStream> ask(Peer asker, Multiaddr address, boolean second) {
        HostConnection connection = ProtocolHost.of(asker).connections().getFirst();
        StreamUse.Result<DialBackResult> result = new StreamUse.Result<>() {
            @Override
            public void ready(DialBackResult verdict) {
                verdicts.add(verdict.outcome());
            }

            @Override
            public void ended(String code, String reason) {}
        };
        List<OpenedStream> stream = new ArrayList<>();
        connection
                .loop()
                .execute(() -> stream.add(
                        second
                                ? connection.open(
                                        List.of(DialRequestClient.PROTOCOL),
                                        new StreamUse<>(new DialRequestClient(List.of(address), 7), result))
                                : connection.open(
                                        List.of(AutoNatV1Stream.PROTOCOL),
                                        new StreamUse<>(
                                                AutoNatV1Stream.client(asker.peerId(), List.of(address)), result))));
        return stream;
    }

    private void askInTurn(Peer asker, int times) {
        for (int i = 0; i < times; i++) {
            ask(asker, at(asker), i % 2 == 0);
            world.run(MOMENT);
        }
    }

    private long counted(String name) {
        return server.status().counters().getOrDefault("host.autonat-" + name, 0L);
    }

    private long dialed() {
        return verdicts.stream()
                .filter(DialBackResult.Outcome.UNREACHABLE::equals)
                .count();
    }

    @Test
    void one_peer_has_two_questions_under_way_in_both_versions_together() {
        Peer asker = asker(NatKind.PRC);
        askInTurn(asker, 5);
        assertThat(verdicts).hasSize(3).containsOnly(DialBackResult.Outcome.NOT_TRIED);
        askInTurn(asker(NatKind.OPEN), 1);
        assertThat(dialed()).as("for another peer").isEqualTo(1);
        world.run(Duration.ofSeconds(25));
        askInTurn(asker, 2);
        assertThat(counted("refused")).as("the two have been answered").isEqualTo(3);
    }

    @Test
    void a_question_that_was_given_up_counts_while_it_is_dialed_for() {
        Peer asker = asker(NatKind.PRC);
        for (int i = 0; i < 4; i++) {
            List<OpenedStream> stream = ask(asker, at(asker), true);
            world.run(MOMENT);
            ProtocolHost.of(asker).eventLoop().execute(() -> stream.getFirst().reset());
            world.run(MOMENT);
        }
        assertThat(counted("asked")).isEqualTo(2);
        world.run(Duration.ofSeconds(11));
        askInTurn(asker, 2);
        assertThat(counted("asked")).isEqualTo(4);
    }

    @Test
    void one_peer_is_dialed_twelve_times_and_then_once_in_five_seconds() {
        Peer asker = asker(NatKind.OPEN);
        askInTurn(asker, 20);
        assertThat(dialed()).isEqualTo(12);
        world.run(Duration.ofSeconds(10));
        askInTurn(asker, 20);
        assertThat(dialed()).isEqualTo(14);
    }

    @Test
    void all_together_are_dialed_sixty_times() {
        List<Peer> askers =
                IntStream.range(0, 10).mapToObj(i -> asker(NatKind.OPEN)).toList();
        for (int round = 0; round < 8; round++) {
            askers.forEach(asker -> ask(asker, at(asker), true));
            world.run(MOMENT);
        }
        assertThat(verdicts).hasSize(80);
        assertThat(dialed()).isEqualTo(60);
    }

    @Test
    void twelve_dials_go_elsewhere_however_many_ask_before_one_has_paid() {
        Multiaddr third = at(asker(NatKind.OPEN));
        List<Peer> askers =
                IntStream.range(0, 20).mapToObj(i -> asker(NatKind.OPEN)).toList();
        askers.forEach(asker -> ask(asker, third, true));
        world.run(Duration.ofSeconds(4));
        assertThat(verdicts).hasSize(20);
        assertThat(dialed()).isEqualTo(12);
    }
}
