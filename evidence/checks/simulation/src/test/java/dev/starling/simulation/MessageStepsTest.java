package dev.starling.simulation;

import static dev.starling.simulation.GroupNetwork.join;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.Multihash;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.libp2p.KadPeer;
import dev.starling.net.StateFolder;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.Publication;
import dev.starling.sim.NatKind;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;

/** The delivery guarantees of topics, groups and the DHT. Each member publishes a fixed number of messages, and then stays silent. */
final class MessageStepsTest {
    private static final GroupKeys KEYS = GroupKeys.derive("club", "secret");
    private static final Multihash CONTENT = Multihash.sha2_256(Bytes.utf8("0123456789abcdef0123456789abcdef"));

    /** The texts from which each member's handler has returned. */
    private final Map<String, List<String>> handled = new TreeMap<>();

    private final Map<String, Topic> topics = new TreeMap<>();
    private final Set<String> published = new LinkedHashSet<>();
    private int attempts;

    private List<String> handledBy(String name) {
        return handled.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    @EveryStep
    void the_members_of_a_topic_find_each_other_and_then_hear_each_other(Simulation simulation) {
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        for (String name : List.of("ann", "ben")) {
            scenario.node(name, node -> {
                Gossip gossip = Gossip.on(scenario.openPeer(node));
                Topic topic = subscribe(scenario, node, gossip);
                node.cancelWith("leave and join", () -> {
                    topic.close();
                    subscribe(scenario, node, gossip);
                });
            });
        }
        scenario.run(ofSeconds(5), ofMinutes(2), () -> assertThat(topics).hasSize(2));
        simulation.world().run(ofMinutes(1));
        simulation.eventually(
                "the mesh has formed",
                ofMinutes(1),
                () -> assertThat(topics.values())
                        .allMatch(topic -> !topic.mesh().isEmpty()));
        topics.forEach((name, topic) -> topic.publish(name));
        simulation.world().run(ofSeconds(2));
        assertThat(handled).isEqualTo(Map.of("ann", List.of("ben"), "ben", List.of("ann")));
        Baseline.check(simulation);
    }

    @EveryStep
    void a_topic_delivers_each_message_once_to_the_members_that_stay_online(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        for (String name : List.of("ann", "ben")) {
            scenario.node(name, node -> {
                        Topic topic = subscribe(scenario, node, Gossip.on(scenario.openPeer(node)));
                        scenario.awaitFaults();
                        topic.publish(name + 1);
                        topic.publish(name + 2);
                        scenario.work();
                        topic.publish(name + 3);
                    })
                    .excludeFaults(FaultKind.CRASH, FaultKind.KILL);
        }
        simulation.eventually(
                "the mesh has formed",
                ofSeconds(10),
                () -> assertThat(topics.values())
                        .hasSize(2)
                        .allMatch(topic -> !topic.mesh().isEmpty()));
        scenario.run(ofSeconds(2), ofSeconds(10), () -> {
            assertThat(handledBy("ann")).containsExactly("ben1", "ben2", "ben3");
            assertThat(handledBy("ben")).containsExactly("ann1", "ann2", "ann3");
        });
        Baseline.check(simulation);
    }

    @EveryStep
    void a_topic_message_that_is_confirmed_has_arrived(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        List<Boolean> confirmed = new ArrayList<>();
        scenario.node("reader", node -> subscribe(scenario, node, Gossip.on(scenario.openPeer(node))))
                .excludeFaults(FaultKind.CRASH, FaultKind.KILL);
        scenario.node("writer", node -> {
                    Gossip gossip = Gossip.on(scenario.openPeer(node));
                    Topic topic = gossip.topic("news");
                    assertThat(topic.awaitPeers(1, Scenario.TIMEOUT)).isTrue();
                    scenario.awaitFaults();
                    topic.publish("last");
                    confirmed.add(gossip.closeAndConfirm(ofSeconds(10)));
                })
                .excludeFaults(FaultKind.CRASH, FaultKind.KILL);
        scenario.warmUp().run(ofSeconds(3), ofSeconds(10), () -> {
            assertThat(confirmed).hasSize(1);
            assertThat(confirmed.getFirst() || scenario.mayFail())
                    .as("the confirmation")
                    .isTrue();
            if (confirmed.getFirst()) {
                assertThat(handledBy("reader")).containsExactly("last");
            }
        });
        Baseline.check(simulation);
    }

    @EveryStep
    void a_topic_message_that_a_reset_has_lost_arrives_although_its_repetition_fails(Simulation simulation) {
        simulation.world().latency(ofMillis(30), ofMillis(30));
        Scenario scenario = new Scenario(simulation);
        for (String name : List.of("reader", "writer")) {
            scenario.node(
                            name,
                            node -> subscribe(
                                    scenario,
                                    node,
                                    Gossip.on(node.openPeer(options -> options.listen("/ip4/0.0.0.0/tcp/4001")))))
                    .excludeFaults(FaultKind.CRASH, FaultKind.KILL);
        }
        simulation.world().run(ofSeconds(5));
        topics.get("writer").publish("only");
        simulation.world().run(ofMillis(20));
        simulation.nodes().get(1).host().resetConnections();
        scenario.run(
                ofSeconds(3),
                ofSeconds(10),
                () -> assertThat(handledBy("reader")).containsExactly("only"));
        Baseline.check(simulation);
    }

    private Topic subscribe(Scenario scenario, Node node, Gossip gossip) {
        Topic topic = gossip.topic("news");
        topics.put(node.name(), topic);
        topic.subscribe(message -> {
            scenario.work();
            assertThat(handledBy(node.name())).doesNotContain(message.text());
            handledBy(node.name()).add(message.text());
        });
        return topic;
    }

    @EveryStep
    void each_stored_group_message_is_handled_to_its_end_by_the_other_member(Simulation simulation) {
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        List<Node> members = new ArrayList<>();
        for (String name : List.of("ann", "ben")) {
            members.add(simulation.node(name, NatKind.PRC, node -> {
                PeerGroup group = join(simulation, scenario, node);
                scenario.complete(name + " short", () -> publish(node, group, 0));
                scenario.complete(name + " long", () -> publish(node, group, 2_000));
            }));
        }
        members.getLast().excludeFaults(FaultKind.values());
        scenario.run(ofSeconds(6), ofMinutes(3), () -> {
            assertThat(scenario.completed()).hasSize(4);
            published.forEach(text -> assertThat(handledBy(text.startsWith("ann") ? "ben" : "ann"))
                    .contains(text));
        });
        // A message that has been read is not delivered again in a later run.
        simulation.world().run(ofSeconds(40));
        List<String> before = List.copyOf(handledBy("ann"));
        members.getFirst().crash(ofSeconds(1));
        simulation.world().run(ofSeconds(10));
        assertThat(handledBy("ann")).isEqualTo(before);
        Baseline.checkGroups(simulation);
    }

    @EveryStep
    void a_group_message_that_another_peer_holds_reaches_a_later_member_without_its_author(Simulation simulation) {
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        simulation.seedNode().excludeFaults(FaultKind.CRASH, FaultKind.KILL);
        Pending<Boolean> left = simulation.world().pending();
        simulation.node(
                "author",
                NatKind.PRC,
                node -> scenario.complete("publish", () -> {
                    try (Peer peer = node.openPeer()) {
                        Publication publication = peer.joinGroup(KEYS).publish("held" + " ".repeat(2_000));
                        assertThat(publication.awaitHolders(1, ofMinutes(2))).isTrue();
                    }
                    left.complete(true);
                }));
        simulation.node("reader", NatKind.PRC, node -> {
            left.await(ofMinutes(10));
            readUntilClosed(scenario, node);
        });
        scenario.run(
                ofSeconds(8),
                ofMinutes(3),
                () -> assertThat(handledBy("reader")).contains("held"));
        Baseline.check(simulation);
    }

    /** A handler that is still running when its peer closes has not handled its message. */
    private void readUntilClosed(Scenario scenario, Node node) {
        StateFolder folder = scenario.get("open", () -> StateFolder.open(node.folder(), _ -> {}));
        Peer peer = scenario.get("start", () -> node.openPeer(options -> options.store(folder.store())));
        peer.joinGroup(KEYS).subscribe(message -> {
            scenario.work();
            handledBy(node.name()).add(message.text().strip());
        });
        node.cancelWith("close and exit", () -> {
            peer.close();
            folder.close();
            node.kill(ofSeconds(1));
        });
    }

    private PeerGroup join(Simulation simulation, Scenario scenario, Node node) {
        PeerGroup group = scenario.openWithState(node).joinGroup(KEYS);
        Set<String> sinceStart = new HashSet<>();
        Consumer<Message> handler = message -> {
            assertThat(sinceStart.add(message.text()))
                    .as("the message is new in this run")
                    .isTrue();
            scenario.work();
            handledBy(node.name()).add(message.text().strip());
        };
        if (simulation.seed() % 2 == 0) {
            group.subscribeInOrder(ofSeconds(30), handler);
        } else {
            group.subscribe(handler);
        }
        return group;
    }

    private void publish(Node node, PeerGroup group, int padding) {
        String text = node + " " + attempts++;
        assertThat(group.publish(text + " ".repeat(padding)).stored().await(ofMinutes(1)))
                .isPresent();
        published.add(text);
    }

    @EveryStep
    void records_that_the_only_server_has_confirmed_are_found(Simulation simulation) {
        MemoryStore store = new MemoryStore();
        simulation.seedNode(seed -> seed.peer(options -> options.store(store)));
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        Pending<Boolean> written = simulation.world().pending();
        Node writer = scenario.node("writer", node -> {
            Dht dht = Dht.on(scenario.openPeer(node));
            scenario.awaitFaults();
            assertThat(dht.awaitAdvertisableAddress(Scenario.TIMEOUT)).isTrue();
            scenario.complete("provide", () -> await(node, dht.startProviding(CONTENT)));
            scenario.complete("first name", () -> await(node, dht.publishName("/ipns/example.org/first")));
            scenario.complete("last name", () -> await(node, dht.publishName("/ipns/example.org/last")));
            written.complete(true);
        });
        scenario.node("reader", node -> {
            Dht dht = Dht.on(scenario.openPeer(node));
            written.await(ofMinutes(10));
            scenario.complete(
                    "resolve",
                    () -> assertThat(await(node, dht.resolveName(writer.peerId())))
                            .endsWith("last"));
            scenario.complete(
                    "find",
                    () -> assertThat(await(node, dht.findProviders(CONTENT)))
                            .extracting(KadPeer::id)
                            .containsExactly(writer.peerId()));
        });
        scenario.warmUp()
                .run(
                        ofSeconds(5),
                        ofMinutes(1),
                        () -> assertThat(scenario.completed()).hasSize(5));
        Baseline.check(simulation);
    }

    private static <T> T await(Node node, DhtQuery<T> query) {
        node.cancelWith("cancel", query::cancel);
        return query.await(Scenario.TIMEOUT);
    }

    @SimulationTest(everyStep = true, seeds = 4)
    @Tag("large")
    @Tag("steps")
    void what_a_close_does_not_log_arrives(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        SharedData data = SharedData.values()[(int) (simulation.seed() % SharedData.values().length)];
        List<Predicate<String>> arrived = new ArrayList<>();
        scenario.node("reader", node -> arrived.add(data.read(node.openPeer()))).excludeFaults(FaultKind.values());
        scenario.warmUp()
                .node(
                        "writer",
                        node -> scenario.complete("close", () -> {
                            List<String> losses = new ArrayList<>();
                            String text = "<" + attempts++ + ">";
                            try (Peer peer =
                                    node.openPeer(options -> options.protocol(SharedData.logLosses(losses::add)))) {
                                data.write(peer, text);
                            }
                            if (losses.isEmpty()) {
                                published.add(text);
                            } else {
                                assertThat(simulation.injectedFaults())
                                        .as("the faults before %s", losses)
                                        .isNotEmpty();
                            }
                        }));
        scenario.run(
                ofSeconds(5),
                ofSeconds(40),
                () -> assertThat(scenario.completed()).isNotEmpty());
        simulation.eventually(
                "the text has arrived", ofMinutes(2), () -> published.stream().allMatch(arrived.getFirst()));
        // The reader keeps dialing the writer, which has left.
        Baseline.check(simulation, () -> {}, List.of("topics.MemberDialer running"));
    }
}
