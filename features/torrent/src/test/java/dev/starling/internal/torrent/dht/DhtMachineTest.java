package dev.starling.internal.torrent.dht;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Bencoded;
import dev.starling.internal.torrent.metainfo.PackedPeers;
import dev.starling.testing.TestEnv;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** BEP 5, 32, 42, 43: what nodes say to each other, on lines without delay. */
class DhtMachineTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Bytes SWARM = id("a swarm");
    private static final Endpoint STRANGER = Endpoint.parse("198.51.100.7:6000");

    private record Datagram(Endpoint from, Endpoint to, byte[] data) {
        Bencoded said() {
            return Bencoded.read(data, 1_000);
        }
    }

    private final SplittableRandom random = new SplittableRandom(8);
    private final Map<Endpoint, DhtMachine> nodes = new LinkedHashMap<>();
    private final ArrayDeque<Datagram> underWay = new ArrayDeque<>();
    /** What came to those who are no nodes. */
    private final List<Datagram> elsewhere = new ArrayList<>();

    private final List<DhtEvent> news = new ArrayList<>();
    private long nowNs = SECOND;

    private static Bytes id(String name) {
        return Bytes.wrap(Hashes.sha1(Bytes.utf8(name).backingArray()));
    }

    private DhtMachine node(String at) {
        DhtMachine machine = new DhtMachine(id(at), id(at), false);
        nodes.put(Endpoint.parse(at), machine);
        return machine;
    }

    private void give(DhtMachine machine, DatagramInput<DhtCommand> input) {
        Endpoint from = nodes.entrySet().stream()
                .filter(one -> one.getValue() == machine)
                .findFirst()
                .orElseThrow()
                .getKey();
        machine.handle(input, new TestEnv<DatagramOutput<DhtEvent>>(nowNs, out -> told(from, out), random));
    }

    private void told(Endpoint from, DatagramOutput<DhtEvent> output) {
        if (output instanceof DatagramOutput.Send<DhtEvent> send) {
            underWay.add(new Datagram(from, send.to(), send.data()));
        } else if (output instanceof DatagramOutput.Notify<DhtEvent> notify) {
            news.add(notify.event());
        }
    }

    @Test
    void a_node_that_returns_with_another_id_replaces_its_old_entry() {
        RoutingTable table = new RoutingTable(id("local"));
        for (int restart = 0; restart < 20; restart++) {
            DhtNode node = new DhtNode(id("run " + restart), STRANGER);
            table.answered(node, nowNs);
            assertThat(table.nearest(SWARM, 8)).containsExactly(node);
        }
    }

    @Test
    void a_node_that_has_missed_one_query_is_asked_again_at_the_next_refresh() {
        RoutingTable table = new RoutingTable(id("local"));
        DhtNode node = new DhtNode(id("remote"), STRANGER);
        table.answered(node, nowNs);
        assertThat(table.questionable(nowNs)).isEmpty();
        table.failed(node);
        assertThat(table.questionable(nowNs)).containsExactly(node);
    }

    private void run(int seconds) {
        for (int i = 0; i <= seconds; i++) {
            while (!underWay.isEmpty()) {
                Datagram next = underWay.removeFirst();
                DhtMachine to = nodes.get(next.to());
                if (to == null) {
                    elsewhere.add(next);
                } else {
                    give(to, new DatagramInput.Received<>(0, next.from(), next.data()));
                }
            }
            nowNs += i < seconds ? SECOND : 0;
            List.copyOf(nodes.values()).stream()
                    .filter(one -> one.deadlineNs() <= nowNs)
                    .forEach(one -> give(one, new DatagramInput.Tick<>()));
        }
    }

    private static byte[] question(String method, Map<String, byte[]> said, boolean readOnly) {
        Map<String, byte[]> all = new TreeMap<>(said);
        all.put("id", Bencode.bytes(id("stranger")));
        Map<String, byte[]> message = new TreeMap<>(Map.of(
                "t", Bencode.text("aa"),
                "y", Bencode.text("q"),
                "q", Bencode.text(method),
                "a", Bencode.table(all)));
        if (readOnly) {
            message.put("ro", Bencode.number(1));
        }
        return Bencode.table(message);
    }

    /** What somebody is sent for a question. */
    private List<Bencoded> ask(DhtMachine node, byte[] question) {
        elsewhere.clear();
        give(node, new DatagramInput.Received<>(0, STRANGER, question));
        run(0);
        return elsewhere.stream().map(Datagram::said).toList();
    }

    @Test
    void who_only_reads_says_so_and_answers_nobody() {
        DhtMachine node = node("192.0.2.1:6881");
        give(node, new DatagramInput.Command<>(new DhtCommand.ReadOnly()));
        give(node, new DatagramInput.Command<>(new DhtCommand.AddNodes(List.of(STRANGER))));
        run(0);

        assertThat(elsewhere.getFirst().said().number("ro", 0)).isEqualTo(1);
        assertThat(ask(node, question("ping", Map.of(), false))).isEmpty();
    }

    @Test
    void a_search_ends_though_thousands_are_met_meanwhile() {
        DhtMachine node = node("192.0.2.1:6881");
        node("192.0.2.2:6881");
        give(node, new DatagramInput.Command<>(new DhtCommand.AddNodes(List.of(Endpoint.parse("192.0.2.2:6881")))));
        run(5);
        give(node, new DatagramInput.Command<>(new DhtCommand.Seek(SWARM, 0)));
        for (int port = 2_000; port < 4_000; port++) {
            give(
                    node,
                    new DatagramInput.Command<>(new DhtCommand.AddNodes(List.of(new Endpoint(STRANGER.ip(), port)))));
        }
        run(5);

        assertThat(news).anyMatch(DhtEvent.LookupDone.class::isInstance);
    }

    @ParameterizedTest
    @CsvSource({
        "124.31.75.21, 5fbfbff10c5d6a4ec8a88e4c6ab4c28b95eee401",
        "21.75.31.124, 5a3ce9c14e7a08645677bbd1cfe7d8f956d53256",
        "65.23.51.170, a5d43220bc8f112a3d426c84764f8c2a1150e616",
        "84.124.73.14, 1b0321dd1bb1fe518101ceef99462b947a01ff41",
        "43.213.53.83, e56f6cbf5b7c4be0237986d5243b87aa6d51305a"
    })
    void an_id_follows_from_an_address(String ip, String id) {
        assertThat(SecureNodeId.fits(Bytes.fromHex(id), IpAddress.parse(ip))).isTrue();
        assertThat(SecureNodeId.fits(Bytes.fromHex(id), IpAddress.parse("124.31.75.22")))
                .isFalse();
        for (String one : List.of(ip, "2001:db8:1:2::3")) {
            assertThat(SecureNodeId.fits(SecureNodeId.of(IpAddress.parse(one), random), IpAddress.parse(one)))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.%d:6881", "[2001:db8:%d::1]:6881"})
    void who_takes_part_is_found_in_either_network_and_calls_itself_after_its_address(String at) {
        Endpoint first = Endpoint.parse(at.formatted(1));
        for (int i = 1; i <= 40; i++) {
            DhtMachine made = node(at.formatted(i));
            if (i > 1) {
                give(made, new DatagramInput.Command<>(new DhtCommand.AddNodes(List.of(first))));
                run(0);
            }
        }
        run(30);
        give(
                nodes.get(Endpoint.parse(at.formatted(20))),
                new DatagramInput.Command<>(new DhtCommand.Seek(SWARM, 7777)));
        run(5);
        news.clear();
        give(nodes.get(Endpoint.parse(at.formatted(33))), new DatagramInput.Command<>(new DhtCommand.Seek(SWARM, 0)));
        run(5);

        Endpoint found = new Endpoint(Endpoint.parse(at.formatted(20)).ip(), 7777);
        assertThat(news).contains(new DhtEvent.Found(SWARM, List.of(found)));
        assertThat(news).last().isInstanceOf(DhtEvent.LookupDone.class);

        // All have learned from others where they are.
        elsewhere.clear();
        Endpoint nobody = Endpoint.parse(at.formatted(99));
        nodes.values().forEach(one -> give(one, new DatagramInput.Command<>(new DhtCommand.AddNodes(List.of(nobody)))));
        run(0);
        assertThat(elsewhere)
                .hasSize(40)
                .allSatisfy(one -> assertThat(SecureNodeId.fits(
                                one.said().get("a").orElseThrow().bytes("id"),
                                one.from().ip()))
                        .isTrue());
    }

    @Test
    void an_answer_says_where_the_question_came_from() {
        Bencoded answer =
                ask(node("192.0.2.1:6881"), question("ping", Map.of(), true)).getFirst();

        assertThat(PackedPeers.unpack(answer.bytes("ip"), true, 1)).containsExactly(STRANGER);
    }

    @Test
    void who_only_reads_is_answered_and_not_kept() {
        DhtMachine node = node("192.0.2.1:6881");
        Map<String, byte[]> said = Map.of("target", Bencode.bytes(SWARM));
        assertThat(ask(node, question("find_node", said, true)))
                .singleElement()
                .matches(one -> one.text("y", "").equals("r"));
        assertThat(ask(node, question("find_node", said, false)))
                .extracting(one -> one.text("y", ""))
                .containsExactly("q", "r");
    }

    @Test
    void peers_are_told_of_together_with_closer_nodes_and_of_both_kinds_where_that_is_wanted() {
        DhtMachine node = node("192.0.2.1:6881");
        for (String at : List.of("192.0.2.2:6881", "[2001:db8:2::1]:6881")) {
            node(at);
            give(node, new DatagramInput.Command<>(new DhtCommand.AddNodes(List.of(Endpoint.parse(at)))));
        }
        // One machine with an address of each kind.
        nodes.put(Endpoint.parse("[2001:db8:1::1]:6881"), node);
        run(1);
        Map<String, byte[]> asked = Map.of("info_hash", Bencode.bytes(SWARM));
        Bytes token = ask(node, question("get_peers", asked, true))
                .getFirst()
                .get("r")
                .orElseThrow()
                .bytes("token");
        Map<String, byte[]> told = new TreeMap<>(asked);
        told.put("token", Bencode.bytes(token));
        told.put("port", Bencode.number(5));
        assertThat(ask(node, question("announce_peer", told, true)).getFirst().text("y", ""))
                .isEqualTo("r");

        Map<String, byte[]> both = new TreeMap<>(asked);
        both.put("want", Bencode.list(List.of(Bencode.text("n4"), Bencode.text("n6"))));
        Bencoded answer =
                ask(node, question("get_peers", both, true)).getFirst().get("r").orElseThrow();
        assertThat(answer.items("values")).hasSize(1);
        assertThat(DhtNode.unpack(answer.bytes("nodes"), true))
                .extracting(DhtNode::at)
                .containsExactly(Endpoint.parse("192.0.2.2:6881"));
        assertThat(DhtNode.unpack(answer.bytes("nodes6"), false))
                .extracting(DhtNode::at)
                .containsExactly(Endpoint.parse("[2001:db8:2::1]:6881"));
    }

    @Test
    void a_search_asks_one_node_of_each_address() {
        Lookup lookup = new Lookup(SWARM, true, List.of());
        List<DhtNode> many = new ArrayList<>();
        for (int port = 1; port <= 50; port++) {
            many.add(new DhtNode(id("victim " + port), Endpoint.parse("203.0.113.9:" + port)));
        }
        lookup.add(many);

        assertThat(lookup.next()).isPresent();
        assertThat(lookup.next()).isEmpty();
    }
}
