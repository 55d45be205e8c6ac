package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import dev.starling.topics.Sent;
import dev.starling.topics.Topic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing is lost when one connection replaces another. */
@Tag("large")
class HandoverTest {
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";

    /** Publishes numbered messages ten times a second, and requires that all arrive once and in order. */
    private static void assertAllArrive(SimulatedWorld world, Topic from, Topic to, int count, Runnable halfway) {
        List<Integer> received = new ArrayList<>();
        List<Pending<Sent>> results = new ArrayList<>();
        to.subscribe(message -> received.add(Integer.valueOf(message.text())));
        assertThat(from.awaitPeers(1, ofSeconds(30))).isTrue();
        for (int i = 0; i < count; i++) {
            results.add(from.publish(String.valueOf(i)));
            if (i == count / 2) {
                halfway.run();
            }
            world.run(ofMillis(100));
        }
        world.run(ofSeconds(30));
        assertThat(received).isEqualTo(IntStream.range(0, count).boxed().toList());
        assertThat(results).allMatch(Pending::isDone);
    }

    @ParameterizedTest
    @EnumSource(names = {"PRC", "SYM"})
    void topic_messages_arrive_in_order_while_a_relayed_path_becomes_direct(NatKind nat) {
        for (int number = 1; number <= 6; number++) {
            try (SimulatedWorld world = SimulatedWorld.seeded(number)) {
                Seed seed = Seed.start(world);
                Peer reader =
                        world.nextNat(nat).peer(options -> options.srp(false).bootstrap(seed.address()));
                Topic to = Gossip.on(reader).topic("news");
                world.run(ofSeconds(10));
                Peer writer = world.nextNat(NatKind.PRC)
                        .peer(options -> options.srp(false).bootstrap(seed.address()));

                assertAllArrive(world, Gossip.on(writer).topic("news"), to, 50, () -> {});
                Baseline.close(world);
            }
        }
    }

    @Test
    void topic_messages_that_were_written_to_a_dead_path_move_to_the_new_connection() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Peer reader = world.peer(options -> options.srp(false).listen(TCP));
            Peer writer = world.nextNat(NatKind.PRC)
                    .peer(options -> options.srp(false)
                            .bootstrap(reader.addresses().getFirst().toString()));

            assertAllArrive(
                    world,
                    Gossip.on(writer).topic("news"),
                    Gossip.on(reader).topic("news"),
                    100,
                    () -> world.host(writer).changePublicAddress());
            Baseline.close(world);
        }
    }

    @Test
    void a_topic_returns_from_the_relay_when_its_direct_connection_recovers() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Seed seed = Seed.start(world);
            List<Peer> homes = IntStream.range(0, 2)
                    .mapToObj(i -> world.nextNat(NatKind.PRC)
                            .peer(options -> options.srp(false).bootstrap(seed.address())))
                    .toList();
            Topic from = Gossip.on(homes.getFirst()).topic("news");
            Topic to = Gossip.on(homes.getLast()).topic("news");
            world.run(ofSeconds(30));
            // No new direct connection can open, to which the topic would move anyway.
            int seedSite = SimulatorAccess.node(world, seed.peer()).site();
            Rule noDirectSyn =
                    packet -> packet.data().length == 0 && packet.fromSite() != seedSite && packet.toSite() != seedSite
                            ? Rule.Verdict.DROP
                            : Rule.Verdict.PASS;
            SimulatorAccess.simulator(world).add(noDirectSyn);
            world.host(homes.getFirst()).impairUdp(Rule.always(Rule.Verdict.DROP), ofSeconds(120));

            assertAllArrive(
                    world,
                    from,
                    to,
                    100,
                    () -> world.host(homes.getFirst()).blockTo(world.host(homes.getLast()), ofSeconds(4)));
            assertThat(homes.getFirst().status().counters()).containsKey("host.path-left-silent");

            long[] relayedBytes = {0};
            Rule counting = packet -> {
                relayedBytes[0] += packet.data().length;
                return Rule.Verdict.PASS;
            };
            world.host(seed.peer()).impair(counting, ofSeconds(2));
            from.publish("0".repeat(50_000));
            world.run(ofSeconds(2));
            assertThat(relayedBytes[0]).isLessThan(25_000);
            Baseline.close(world);
        }
    }

    private static List<Connection> dialEachOther(SimulatedWorld world, String address) {
        List<Peer> peers = world.peers(2, options -> options.srp(false).listen(address));
        peers.forEach(peer -> peer.handle("/hi", stream -> stream.write(new byte[1])));
        List<Pending<Connection>> dials = List.of(
                peers.getFirst().connectAsync(peers.getLast().addresses().getFirst(), ofSeconds(30)),
                peers.getLast().connectAsync(peers.getFirst().addresses().getFirst(), ofSeconds(30)));
        return dials.stream()
                .map(dial -> dial.await(ofSeconds(30)).orElseThrow())
                .toList();
    }

    private static void assertOpensStreams(Connection connection) {
        try (Stream stream = connection.open("/hi")) {
            assertThat(stream.readExactly(1)).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, "/ip4/0.0.0.0/udp/4001/quic-v1"})
    void a_connection_from_a_mutual_dial_opens_streams_before_while_and_after_it_is_replaced(String address) {
        int replaced = 0;
        for (int pauseMs = 4800; pauseMs <= 6400; pauseMs += 100) {
            try (SimulatedWorld world = SimulatedWorld.seeded(pauseMs)) {
                List<Connection> kept = dialEachOther(world, address);
                world.run(ofMillis(pauseMs));
                kept.forEach(HandoverTest::assertOpensStreams);
                world.run(ofSeconds(30));
                kept.forEach(HandoverTest::assertOpensStreams);
                kept.forEach(connection -> connection.ping(ofSeconds(5)));
                replaced += kept.stream().allMatch(Connection::isOpen) ? 0 : 1;
                Baseline.close(world);
            }
        }
        assertThat(replaced).isPositive();
    }

    @Test
    void the_accepting_end_of_a_replaced_connection_keeps_working_too() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            List<Peer> peers = world.peers(2, options -> options.srp(false).listen(TCP));
            peers.forEach(peer -> peer.handle("/hi", stream -> stream.write(new byte[1])));
            peers.getFirst().connectAsync(peers.getLast().addresses().getFirst(), ofSeconds(30));
            peers.getLast().connectAsync(peers.getFirst().addresses().getFirst(), ofSeconds(30));
            world.run(ofSeconds(2));
            // AutoNAT's dial-backs come from other identities.
            List<Connection> ends = peers.stream()
                    .flatMap(peer -> peer.connections().stream())
                    .filter(end -> peers.stream().anyMatch(peer -> peer.peerId().equals(end.remote())))
                    .toList();

            world.run(ofSeconds(30));

            assertThat(ends).filteredOn(end -> !end.isOpen()).hasSize(2);
            ends.forEach(HandoverTest::assertOpensStreams);
            ends.forEach(end -> end.ping(ofSeconds(5)));
            Baseline.close(world);
        }
    }

    @Test
    void a_connection_that_the_application_has_closed_opens_no_stream_on_another() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Connection closed = dialEachOther(world, TCP).getFirst();
            world.run(ofSeconds(1));

            closed.close();
            world.run(ofSeconds(1));

            assertThatThrownBy(() -> closed.open("/hi"))
                    .isInstanceOfSatisfying(
                            PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.CLOSED));
            Baseline.close(world);
        }
    }

    @Test
    void short_calls_that_wait_for_a_stream_move_to_the_new_connection() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            RpcMethod<String, String> echo = RpcMethod.of("/echo/1.0.0", RpcCodec.text(), RpcCodec.text());
            Peer server = world.peer(options -> options.srp(false).listen(TCP));
            Peer client = world.nextNat(NatKind.PRC)
                    .peer(options -> options.srp(false)
                            .bootstrap(server.addresses().getFirst().toString()));
            Set<String> handled = new HashSet<>();
            Set<String> answered = new HashSet<>();
            echo.callsMax(2000).serve(server, caller -> true, (text, call) -> {
                handled.add(text);
                world.sleep(ofSeconds(8));
                return text;
            });
            world.run(ofSeconds(30));
            for (int i = 0; i < 300; i++) {
                String text = "call " + i;
                world.spawn(client, text, () -> {
                    try {
                        answered.add(echo.call(client, server.peerId(), text, ofSeconds(60)));
                    } catch (PeerException | RpcException lostWithItsPath) {
                        assertThat(handled).contains(text);
                    }
                });
            }
            world.run(ofSeconds(7));
            assertThat(handled).hasSizeLessThan(300);

            world.host(client).changePublicAddress();
            // Only outgoing data reveals the change.
            client.supplyAsync(() -> client.connections().getFirst().ping(ofSeconds(5)), _ -> {});
            world.run(ofSeconds(70));

            assertThat(handled).hasSize(300);
            assertThat(answered).isNotEmpty();
            Baseline.close(world);
        }
    }
}
