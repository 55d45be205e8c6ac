package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.testing.accounts.StillUses;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two whom nobody can dial meet by way of a public peer that offers to carry them (circuit relay v2). */
final class RelayTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final RelayLimits FREE = RelayLimits.DEFAULT.circuit(CircuitLimit.NONE);
    private static final int BYTES = 3_000_000;

    private final SimulatedWorld world = SimulatedWorld.seeded(11);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer relay(RelayLimits limits) {
        return world.peer(
                options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").protocol(new RelayService(limits)));
    }

    private Peer atHome(Peer relay) {
        world.nextNat(NatKind.SYM);
        return world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .bootstrap(relay.addresses().getFirst().toString()));
    }

    private static boolean relayed(Peer peer) {
        return peer.addresses().stream().anyMatch(address -> address.toString().contains("/p2p-circuit"));
    }

    private void untilReachable(Peer... peers) {
        for (Peer peer : peers) {
            assertThat(world.runUntil(() -> relayed(peer), SOON))
                    .as("%s", peer.status().counters())
                    .isTrue();
        }
    }

    @Test
    void a_host_behind_a_router_is_reachable_as_soon_as_it_knows_a_relay() {
        Peer relay = relay(FREE);
        Peer one = atHome(relay);
        Peer two = atHome(relay);
        untilReachable(one, two);
        byte[] sent = new byte[BYTES];
        new Random(1).nextBytes(sent);
        one.handle(
                "/size/1",
                stream -> stream.write(
                        String.valueOf(stream.readAll(2 * BYTES).length).getBytes(StandardCharsets.UTF_8)));

        Connection connection = two.connect(one.addresses(), SOON);
        assertThat(connection.remote()).isEqualTo(one.peerId());
        assertThat(connection.remoteAddress().toString())
                .as("without the peer's id, as over every other way")
                .endsWith("/p2p-circuit");
        try (Stream stream = connection.open("/size/1")) {
            stream.write(sent);
            stream.closeWrite();
            assertThat(stream.readAll(100)).asString().isEqualTo(String.valueOf(BYTES));
        }

        // What was written arrives also where its writer goes.
        Pending<Integer> arrived = world.pending();
        one.handle("/last/1", last -> arrived.complete(last.readAll(2 * BYTES).length));
        connection.open("/last/1").write(sent);
        two.close();
        assertThat(arrived.await(SOON)).contains(BYTES);
    }

    @Test
    void who_is_known_by_its_id_alone_is_found_at_the_relay_that_told_of_it() {
        Peer relay = relay(FREE);
        Peer one = atHome(relay);
        Peer two = atHome(relay);
        untilReachable(one);
        String there = relay.addresses().getFirst() + "/p2p-circuit/p2p/" + one.peerId();
        assertThat(two.connect(List.of(Multiaddr.parse(there)), SOON).remote()).isEqualTo(one.peerId());
    }

    @Test
    void each_peer_has_its_rate_and_what_it_sends_faster_waits_and_arrives() {
        Peer relay = relay(FREE.bytesPerSecond(200_000));
        Peer one = atHome(relay);
        Peer greedy = atHome(relay);
        Peer modest = atHome(relay);
        untilReachable(one);
        one.handle(
                "/size/1",
                stream -> stream.write(
                        String.valueOf(stream.readAll(2 * BYTES).length).getBytes(StandardCharsets.UTF_8)));
        Duration before = world.elapsed();
        Stream flood = greedy.connect(one.addresses(), SOON).open("/size/1");
        Pending<String> arrived = world.pending();
        world.spawn("flood", () -> {
            flood.write(new byte[BYTES]);
            flood.closeWrite();
            arrived.complete(new String(flood.readAll(100), StandardCharsets.UTF_8));
        });

        Stream few = modest.connect(one.addresses(), SOON).open("/size/1");
        few.write(new byte[100_000]);
        few.closeWrite();
        assertThat(few.readAll(100)).asString().isEqualTo("100000");
        assertThat(world.elapsed().minus(before)).isLessThan(Duration.ofSeconds(6));

        assertThat(arrived.await(Duration.ofMinutes(1))).contains(String.valueOf(BYTES));
        assertThat(world.elapsed().minus(before)).isBetween(Duration.ofSeconds(13), Duration.ofSeconds(17));
    }

    @Test
    void the_place_at_a_relay_is_back_when_the_relay_is() {
        Peer relay = relay(FREE);
        Peer one = atHome(relay);
        untilReachable(one);
        relay.close();
        assertThat(world.runUntil(() -> !relayed(one), SOON)).isTrue();
    }

    @Test
    void who_has_no_place_cannot_be_called_and_the_caller_learns_why() {
        Peer relay = relay(RelayLimits.DEFAULT
                .reservations(0)
                .reservationsPerIp(1)
                .circuits(1)
                .circuitsPerPeer(1)
                .circuit(CircuitLimit.NONE));
        Peer one = atHome(relay);
        Peer two = atHome(relay);
        assertThat(world.runUntil(() -> relay.connections().size() == 2, SOON)).isTrue();
        String there = relay.addresses().getFirst() + "/p2p-circuit/p2p/" + one.peerId();
        assertThatThrownBy(() -> two.connect(List.of(Multiaddr.parse(there)), Duration.ofSeconds(10)))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("no-reservation");
    }

    @Test
    void a_relay_that_was_full_is_asked_again() {
        Peer relay = relay(RelayLimits.DEFAULT
                .reservations(1)
                .reservationsPerIp(1)
                .circuits(1)
                .circuitsPerPeer(1)
                .circuit(CircuitLimit.NONE));
        Peer first = atHome(relay);
        untilReachable(first);
        Peer second = atHome(relay);
        world.run(Duration.ofMinutes(1));
        first.close();
        assertThat(world.runUntil(() -> relayed(second), Duration.ofMinutes(6))).isTrue();
    }

    /** As js-libp2p does when the relay has asked it whether strangers reach it. */
    @Test
    void a_call_does_not_go_by_a_connection_that_the_called_has_made_for_a_moment() {
        Peer relay = relay(FREE);
        Peer one = atHome(relay);
        Peer two = atHome(relay);
        untilReachable(one, two);
        world.run(Duration.ofSeconds(10));
        Connection visit = one.dialNewConnection(relay.addresses(), SOON);
        world.run(Duration.ofMillis(500));
        String there = relay.addresses().getFirst() + "/p2p-circuit/p2p/" + one.peerId();
        Connection call = two.connect(List.of(Multiaddr.parse(there)), SOON);
        HostConnection ended = (HostConnection) visit;
        ended.loop().execute(() -> ended.abort("closed", "the number was said"));
        world.run(Duration.ofSeconds(1));
        assertThat(call.ping(SOON)).isPositive();
    }

    @Test
    @StillUses(
            accounts = {
                StillUses.OPEN_STREAM,
                StillUses.UNREAD_DATA,
                StillUses.BLOCKED_WRITE,
                "internal.libp2p.yamux.YamuxSendBuffer",
                "internal.host.libp2p.resources.StreamMemory"
            },
            reason = "four streams are never read")
    void stalled_readers_block_only_their_own_streams_of_a_circuit() {
        Peer relay = relay(FREE);
        Peer one = atHome(relay);
        Peer two = atHome(relay);
        untilReachable(one, two);
        one.handle("/source/1", stream -> stream.write(new byte[600_000]));
        Connection connection = two.connect(one.addresses(), SOON);
        for (int i = 0; i < 4; i++) {
            connection.open("/source/1");
        }
        world.sleep(SOON);

        assertThat(connection.open("/source/1").readAll(BYTES)).hasSize(600_000);
    }

    @Test
    void a_relay_at_its_memory_limit_resets_the_circuit_to_a_silent_peer_and_keeps_the_others() {
        Peer relay = relay(FREE);
        Peer source = atHome(relay);
        Peer silent = atHome(relay);
        Peer healthy = atHome(relay);
        untilReachable(source, silent, healthy);
        silent.handle("/sink", stream -> stream.readAll(BYTES));
        Connection stalled = source.connect(silent.addresses(), SOON);
        Connection other = source.connect(healthy.addresses(), SOON);
        List<Stream> streams = List.of(stalled.open("/sink"), stalled.open("/sink"), stalled.open("/sink"));
        world.run(Duration.ofSeconds(1));
        world.partition(List.of(List.of(silent)));
        streams.forEach(stream -> world.spawn(
                "writer",
                () -> assertThatThrownBy(() -> stream.write(new byte[BYTES])).isNotNull()));
        ByteBudget budget = InternalHost.of(ProtocolHost.of(relay)).budgets().get(HeapBudgets.Use.BACKLOGS);
        assertThat(world.runUntil(() -> budget.usedBytes() > 0, SOON)).isTrue();

        try (ByteBudget.Backlog newer = budget.backlog(() -> {})) {
            newer.update(budget.limitBytes());
        }
        world.run(Duration.ofSeconds(1));

        assertThat(stalled.isOpen()).isFalse();
        assertThat(other.ping(SOON)).isPositive();
        assertThat(budget.usedBytes()).isZero();
        assertThat(relay.status().counters()).containsKey("host.stream-evicted");
    }

    @Test
    void all_circuits_of_a_peer_share_its_rate() {
        Peer relay = relay(FREE.bytesPerSecond(200_000));
        Peer greedy = atHome(relay);
        List<Peer> receivers = List.of(atHome(relay), atHome(relay), atHome(relay));
        List<Integer> arrived = new ArrayList<>();
        for (Peer receiver : receivers) {
            untilReachable(receiver);
            receiver.handle("/sink/1", stream -> arrived.add(stream.readAll(BYTES).length));
        }
        Duration before = world.elapsed();
        for (Peer receiver : receivers) {
            world.spawn("flood", () -> {
                Stream flood = greedy.connect(receiver.addresses(), SOON).open("/sink/1");
                flood.write(new byte[BYTES / 3]);
                flood.closeWrite();
            });
        }

        assertThat(world.runUntil(() -> arrived.size() == 3, Duration.ofMinutes(1)))
                .isTrue();
        assertThat(world.elapsed().minus(before)).isGreaterThan(Duration.ofSeconds(13));
    }
}
