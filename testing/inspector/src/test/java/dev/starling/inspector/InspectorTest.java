package dev.starling.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.http.site.LocalCall;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InspectorTest {
    private static final String ECHO = "/echo/1";
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Inspector inspector = Inspector.of(world);

    @TempDir
    Path folder;

    @AfterEach
    void close() {
        inspector.close();
        world.close();
    }

    private static Peer echoing(Peer peer) {
        peer.handle(ECHO, stream -> stream.write(stream.readAll(1 << 20)));
        return peer;
    }

    private static Peer peer(World world, String label, String address) {
        return echoing(world.peer(options -> options.label(label).listen(address)));
    }

    private Peer peer(String label) {
        return peer(world, label, "/ip4/0.0.0.0/tcp/4001");
    }

    private static byte[] call(Peer from, Peer to, String protocol, String text) {
        return exchange(from.open(to.addresses().getFirst(), protocol), text);
    }

    private static byte[] exchange(Stream stream, String text) {
        try (stream) {
            stream.write(text.getBytes(UTF_8));
            stream.closeWrite();
            return stream.readAll(1 << 20);
        }
    }

    private WrittenRun written() throws IOException {
        return WrittenRun.of(inspector, folder);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void observing_does_not_change_a_run(long seed) {
        assertThat(hashOfBusyRun(seed, true)).isEqualTo(hashOfBusyRun(seed, false));
    }

    private String hashOfBusyRun(long seed, boolean observed) {
        try (SimulatedWorld busy = SimulatedWorld.seeded(seed).loss(0.02).loopLag(Duration.ofMillis(2));
                Inspector watching = observed ? Inspector.of(busy) : null) {
            Peer hub = echoing(busy.peer(options -> options.listen("/ip4/0.0.0.0/udp/4001/quic-v1")
                    .listen("0.0.0.0:0")
                    .srpBootstrapNode(true)));
            Gossip.on(hub).topic("news");
            Peer idle = busy.peer(options -> {});
            List<Peer> peers = busy.natProfile("srp-30")
                    .peers(2, options -> options.bootstrap(hub.srpEndpoint().toString()));
            for (Peer peer : peers) {
                call(peer, hub, ECHO, "x".repeat(20_000));
                PeerGroup group = peer.joinGroup("team", "secret");
                Topic topic = Gossip.on(peer).topic("news");
                busy.run(SECOND.multipliedBy(3));
                group.publish("to the group");
                topic.publish("to the topic");
            }
            if (watching != null) {
                watching.add("idle", idle);
                watching.log("idle", "has no libp2p host, and must not get one");
                watching.write(folder.resolve("halfway.html"));
            }
            busy.run(SECOND);
            call(busy.restart(busy.crash(peers.getFirst())), hub, ECHO, "again");
            busy.run(SECOND.multipliedBy(30));
            return busy.traceHash() + " " + busy.eventCount() + " "
                    + busy.random().nextLong();
        }
    }

    @Test
    void a_stream_that_a_handler_opens_is_a_child_of_the_stream_that_it_serves() throws IOException {
        Peer alice = peer("alice");
        Peer bob = peer("bob");
        Peer carol = peer("carol");
        bob.handle("/proxy/1", stream -> stream.write(call(bob, carol, ECHO, "inner " + stream.readAll(99).length)));
        call(alice, bob, "/proxy/1", "outer");

        WrittenRun run = written();
        assertThat(run.messages())
                .containsExactly(
                        "alice>bob received outer",
                        "bob>carol received inner 5",
                        "carol>bob received inner 5",
                        "bob>alice received inner 5");
        assertThat(run.spans()).hasSize(4).contains("alice open / bob serve / bob open / carol serve");
    }

    @Test
    void a_stream_through_a_relay_is_shown_between_its_own_peers() throws IOException {
        Seed seed = Seed.start(world);
        world.nat(1, NatKind.SYM);
        Peer alice = world.peer(options -> options.label("alice").bootstrap(seed.address()));
        Peer bob = echoing(world.peer(options -> options.label("bob").bootstrap(seed.address())));
        assertThat(bob.awaitReachable(SECOND.multipliedBy(60))).isTrue();
        exchange(alice.connect(bob.addresses(), SECOND.multipliedBy(30)).open(ECHO), "relayed");
        world.run(SECOND.multipliedBy(30));

        WrittenRun run = written();
        assertThat(run.messages()).containsExactly("alice>bob received relayed", "bob>alice received relayed");
        assertThat(run.rows("links", row -> row.get(5).asBoolean() ? run.lane(row.get(2)) : ""))
                .contains("alice", "bob");
    }

    @Test
    void the_end_of_a_stream_is_a_message_if_it_arrives_after_the_data() throws IOException {
        Stream stream = peer("alice").open(peer("bob").addresses().getFirst(), ECHO);
        stream.write("data".getBytes(UTF_8));
        world.run(SECOND);
        exchange(stream, "");

        assertThat(written().rows("messages", row -> row.get(7).asString()))
                .containsExactly("data", "end of stream", "data");
    }

    @Test
    void an_arrow_takes_the_latency_of_its_path() throws IOException {
        world.latency(Duration.ofMillis(50), Duration.ofMillis(50)).jitter(Duration.ZERO);
        call(peer("alice"), peer("bob"), ECHO, "timed");

        assertThat(written()
                        .rows(
                                "messages",
                                row -> row.get(7).asString().equals("timed")
                                        ? Math.round((row.get(1).asLong()
                                                                - row.get(0).asLong())
                                                        / 1e7) + "0 ms"
                                        : ""))
                .containsExactly("50 ms", "50 ms");
    }

    @Test
    void negotiated_streams_on_parallel_connections_find_their_own_other_ends() throws IOException {
        Peer alice = peer("alice");
        Peer bob = peer("bob");
        Stream first = alice.open(bob.addresses().getFirst(), "/unknown/1", ECHO);
        Stream second =
                alice.dialNewConnection(bob.addresses(), SECOND.multipliedBy(9)).open("/unknown/1", ECHO);
        exchange(second, "the second");
        exchange(first, "first");

        assertThat(written().messages())
                .containsExactly(
                        "alice>bob received the second",
                        "bob>alice received the second",
                        "alice>bob received first",
                        "bob>alice received first");
    }

    @Test
    void a_write_to_a_crashed_peer_is_lost_and_the_restarted_peer_continues_its_lane() throws IOException {
        Peer alice = peer("alice");
        Peer bob = peer("unnamed");
        inspector.log("bob", "before the name is known");
        inspector.add("bob", bob);
        Stream stream = alice.open(bob.addresses().getFirst(), ECHO);
        world.run(SECOND);
        var absent = world.crash(bob);
        stream.write("too late".getBytes(UTF_8));
        world.run(SECOND);
        call(world.restart(absent), alice, ECHO, "back");

        WrittenRun run = written();
        assertThat(run.rows("lanes", row -> row.get(0).asString())).containsExactly("bob", "alice");
        assertThat(run.messages())
                .containsExactly("alice>bob lost too late", "bob>alice received back", "alice>bob received back");
        assertThat(run.notes())
                .containsSubsequence("bob up started", "bob down crashed", "bob up started")
                .contains("bob log before the name is known");
        assertThat(run.rows(
                        "links", row -> row.get(4).asString() + " " + row.get(6).asString()))
                .anyMatch(link -> link.matches("tcp .*crashed.*"));
    }

    @Test
    void a_topic_message_is_traced_hop_by_hop() throws IOException {
        List<Peer> line = List.of(peer("alice"), peer("bob"), peer("carol"));
        List<Topic> topics =
                line.stream().map(peer -> Gossip.on(peer).topic("news")).toList();
        line.get(0).connect(line.get(1).addresses().getFirst());
        line.get(2).connect(line.get(1).addresses().getFirst());
        world.run(SECOND.multipliedBy(3));
        topics.getFirst().publish("hello");
        world.run(SECOND);

        WrittenRun run = written();
        assertThat(run.messages()).containsExactly("alice>bob received hello", "bob>carol received hello");
        assertThat(run.spans()).contains("alice publish / bob receive / carol receive");
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 5000})
    void group_messages_are_traced_to_the_members(int bytes) throws IOException {
        Peer seed =
                world.peer(options -> options.label("seed").listen("0.0.0.0:0").srpBootstrapNode(true));
        PeerGroup group = world.peer(options ->
                        options.label("alice").bootstrap(seed.srpEndpoint().toString()))
                .joinGroup("team", "secret");
        Peer bob = world.peer(
                options -> options.label("bob").bootstrap(seed.srpEndpoint().toString()));
        bob.joinGroup("team", "secret");
        world.run(SECOND.multipliedBy(20));
        group.publish("x".repeat(bytes));
        group.sendUnicast(bob.srpId(), "event", "direct".getBytes(UTF_8));
        world.run(SECOND.multipliedBy(5));

        WrittenRun run = written();
        assertThat(run.spans())
                .filteredOn(span -> span.endsWith("receive"))
                .singleElement()
                .asString()
                .startsWith("alice publish")
                .endsWith("bob receive");
        assertThat(run.messages()).contains("alice>bob received direct").allMatch(line -> line.contains(" received "));
    }

    @Test
    void a_failed_dial_and_a_failed_handler_are_logged() throws IOException {
        Peer alice = peer("alice");
        Peer bob = peer("bob");
        bob.handle("/short/1", stream -> stream.readExactly(99));
        assertThatThrownBy(() -> call(alice, bob, "/short/1", "x")).isInstanceOf(PeerException.class);
        Peer carol = peer("carol");
        Multiaddr address = carol.addresses().getFirst();
        world.leave(carol);
        assertThatThrownBy(() -> alice.connect(address)).isInstanceOf(PeerException.class);

        assertThat(written().notes())
                .anyMatch(line -> line.startsWith("bob warning the handler of /short/1 threw"))
                .anyMatch(line -> line.startsWith("alice network connect failed"))
                .anyMatch(line -> line.startsWith("alice connection cannot connect"));
    }

    @Test
    void a_later_inspector_sees_the_present_peers_and_a_closed_one_records_nothing() throws IOException {
        Peer alice = peer("alice");
        Peer bob = peer("bob");
        call(alice, bob, ECHO, "early");
        try (Inspector later = Inspector.of(world)) {
            inspector.close();
            call(alice, bob, ECHO, "late");

            assertThat(WrittenRun.of(later, folder).messages())
                    .containsExactly("alice>bob received late", "bob>alice received late");
            assertThat(written().messages()).containsExactly("alice>bob received early", "bob>alice received early");
        }
    }

    @Test
    void the_oldest_lines_are_dropped_and_counted() throws IOException {
        for (int i = 0; i < 10_003; i++) {
            inspector.log(null, "line " + i);
        }

        WrittenRun run = written();
        assertThat(run.notes()).hasSize(10_000).startsWith("- log line 3");
        assertThat(run.json().get("dropped")).hasToString("[[\"older log lines\",3]]");
    }

    @Test
    void the_file_refers_to_no_other_and_keeps_markup_as_text() throws IOException {
        String text = "</script></body><!-- <b>$1 \\ \" é";
        inspector.log(text, text);
        inspector.title("a lone surrogate: " + (char) 0xD800);
        inspector.fault(text, List.of(), SECOND, Duration.ofSeconds(Long.MAX_VALUE));

        WrittenRun run = written();
        assertThat(run.notes()).containsExactly(text + " log " + text);
        assertThat(run.html()).doesNotContain("<b>", "<!--").doesNotContainPattern("(src|href)=\"(?!data:)");
    }

    @Test
    void invalid_calls_are_rejected_with_the_reason() {
        assertThatThrownBy(() -> inspector.add(" ", peer("alice"))).hasMessageContaining("blank");
        assertThatThrownBy(() -> inspector.fault("x", List.of(), SECOND, SECOND.negated()))
                .hasMessageContaining("PT-1S");
        assertThatThrownBy(() -> inspector.write(folder)).hasMessageContaining(folder.toString());
        inspector.close();
        assertThatThrownBy(inspector::serve).hasMessageContaining("closed");
    }

    @Tag("system")
    @ParameterizedTest
    @ValueSource(strings = {"/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/tcp/0/ws", "/ip4/127.0.0.1/udp/0/quic-v1"})
    void registered_real_peers_are_recorded_without_their_payloads(String address) throws IOException {
        try (World real = RealWorld.open();
                Inspector live = Inspector.of(real)) {
            Peer alice = peer(real, "a", address);
            Peer bob = peer(real, "b", address);
            live.add("alice", alice);
            call(alice, bob, ECHO, "secret");
            live.add("bob", bob);
            call(alice, bob, ECHO, "secret");

            assertThat(WrittenRun.of(live, folder).messages())
                    .containsExactly(
                            "alice>bob one-sided", "bob>alice one-sided", "alice>bob received", "bob>alice received");
        }
    }

    @Tag("system")
    @Test
    void the_live_recording_needs_the_token_and_is_no_foreign_use_of_the_world() throws IOException {
        inspector.log(null, "visible");
        world.run(SECOND);
        LocalCall page = LocalCall.fromUrl(inspector.serve().toString());

        assertThat(page.get("/api/run").body()).contains("visible");
        assertThat(new LocalCall(page.page(), "wrong").get("/api/run").status()).isEqualTo(401);
        assertThat(page.get("/").body()).contains("Starling inspector").doesNotContain("visible");
        world.run(SECOND);
        assertThat(world.foreignThreads()).isEmpty();
    }
}
