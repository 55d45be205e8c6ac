package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.config.RendezvousLimits;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.libp2p.Verdict;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.reach.RelayService;
import dev.starling.testing.accounts.StillUses;
import dev.starling.topics.Gossip;
import dev.starling.topics.RendezvousPoint;
import dev.starling.topics.Sent;
import dev.starling.topics.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics of gossipsub among whole peers. */
class TopicsTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(3);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer open(Peer... known) {
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/4001");
            for (Peer peer : known) {
                options.bootstrap(peer.addresses().getFirst().toString());
            }
        });
    }

    private static List<String> texts(Topic topic) {
        List<String> texts = new ArrayList<>();
        topic.subscribe(message -> texts.add(message.text()));
        return texts;
    }

    @Test
    void what_one_publishes_all_others_get() {
        List<Peer> peers = new ArrayList<>(List.of(open()));
        while (peers.size() < 12) {
            peers.add(open(peers.getLast()));
        }
        List<Topic> topics =
                peers.stream().map(peer -> Gossip.on(peer).topic("news")).toList();
        List<List<String>> heard = topics.stream().map(TopicsTest::texts).toList();
        assertThat(topics.getFirst().awaitPeers(1, SOON)).isTrue();
        world.run(Duration.ofSeconds(3));

        Sent sent = topics.getFirst().publish("hello").await(SOON).orElseThrow();
        world.run(Duration.ofSeconds(3));

        assertThat(sent.to()).contains(peers.get(1).peerId());
        assertThat(heard.getFirst()).isEmpty();
        assertThat(heard.subList(1, 12)).allSatisfy(texts -> assertThat(texts).containsExactly("hello"));
        assertThat(topics.get(3).peers())
                .isNotEmpty()
                .doesNotContain(peers.get(3).peerId());
    }

    @Test
    void whoever_publishes_at_once_is_heard_when_somebody_comes() {
        Peer one = open();
        Gossip.on(one).topic("news").publish("early");
        Peer two = open(one);
        List<String> heard = texts(Gossip.on(two).topic("news"));

        assertThat(world.runUntil(() -> !heard.isEmpty(), Duration.ofSeconds(4)))
                .isTrue();
    }

    @Test
    void a_validator_decides_and_may_take_its_time() {
        Peer one = open();
        Peer two = open(one);
        Peer three = open(two);
        Topic source = Gossip.on(one).topic("news");
        Topic judge = Gossip.on(two)
                .topic(
                        "news",
                        options -> options.validator(message -> {
                            world.sleep(Duration.ofMillis(100));
                            return message.text().equals("bad") ? Verdict.REJECT : Verdict.ACCEPT;
                        }));
        List<String> heard = texts(Gossip.on(three).topic("news"));
        assertThat(source.awaitPeers(1, SOON) && judge.awaitPeers(2, SOON)).isTrue();

        List.of("good", "bad", "fine").forEach(source::publish);
        world.run(Duration.ofSeconds(2));

        assertThat(heard).containsExactly("good", "fine");
        assertThat(Gossip.on(two).scores().get(one.peerId())).isNegative();
    }

    @Test
    void two_behind_routers_who_know_a_seed_find_each_other_by_the_topic_alone() {
        Peer seed = world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE)))
                .protocol(new RendezvousPoint(RendezvousLimits.DEFAULT)));
        world.nextNat(NatKind.SYM);
        Peer one = open(seed);
        world.nextNat(NatKind.SYM);
        Peer two = open(seed);
        Topic first = Gossip.on(one).topic("chess");
        List<String> heard = texts(Gossip.on(two).topic("chess"));

        assertThat(first.awaitPeers(1, SOON)).as("%s", seed.status().counters()).isTrue();
        first.publish("e4");
        assertThat(world.runUntil(() -> !heard.isEmpty(), SOON)).isTrue();
    }

    @Test
    @Tag("slow")
    @StillUses(accounts = "internal.host.Mailbox", reason = "the reader needs a minute for each message")
    void a_slow_reader_loses_messages_and_is_told_how_many() {
        Peer one = open();
        Peer two = open(one);
        Topic source = Gossip.on(one).topic("news");
        Subscription slow = Gossip.on(two).topic("news").subscribe(message -> world.sleep(Duration.ofMinutes(1)));
        assertThat(source.awaitPeers(1, SOON)).isTrue();
        for (int i = 0; i < 5000; i++) {
            source.publish("message " + i).await(SOON);
        }
        world.run(Duration.ofSeconds(2));

        assertThat(slow.dropped()).isBetween(900L, 904L);
    }

    @Test
    @Tag("large")
    void a_subscriber_that_falls_behind_gets_an_exception_at_the_gap_and_then_the_later_messages() {
        Peer one = open();
        Peer two = open(one);
        Topic source = Gossip.on(one).topic("news");
        Pending<Boolean> resumed = world.pending();
        List<String> heard = new ArrayList<>();
        Gossip.on(two)
                .topic("news")
                .subscribe(message -> {
                    resumed.await(Duration.ofHours(1));
                    heard.add(message.content().length() > 100 ? "large" : message.text());
                })
                .onFailure(lost -> heard.add(lost.code().name()));
        assertThat(source.awaitPeers(1, SOON)).isTrue();
        for (int i = 0; i < 300; i++) {
            source.publish(new byte[60_000]).await(SOON);
        }
        world.run(SOON);
        resumed.complete(true);
        source.publish("later");
        world.run(SOON);

        assertThat(heard).endsWith("large", "BUSY", "later").containsOnlyOnce("BUSY");
    }

    @Test
    void whoever_leaves_a_topic_hears_nothing_more_and_cannot_publish() {
        Peer one = open();
        Peer two = open(one);
        Topic source = Gossip.on(one).topic("news");
        Topic left = Gossip.on(two).topic("news");
        List<String> heard = texts(left);
        assertThat(source.awaitPeers(1, SOON)).isTrue();

        left.close();
        assertThat(world.runUntil(() -> source.peers().isEmpty(), SOON)).isTrue();
        source.publish("too late");
        world.run(Duration.ofSeconds(8));

        assertThat(heard).isEmpty();
        assertThatThrownBy(() -> left.publish("x"))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.CLOSED));
        assertThatThrownBy(() -> source.publish(new byte[70_000]))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.TOO_LARGE));
    }

    @Test
    void equal_seeds_give_equal_counts() {
        assertThat(counts(7)).isEqualTo(counts(7));
    }

    private static String counts(long seed) {
        try (SimulatedWorld own = SimulatedWorld.seeded(seed)) {
            List<Peer> peers = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                Peer before = peers.isEmpty() ? null : peers.getLast();
                peers.add(own.peer((PeerOptions options) -> {
                    options.srp(false).listen("/ip4/0.0.0.0/tcp/4001");
                    if (before != null) {
                        options.bootstrap(before.addresses().getFirst().toString());
                    }
                }));
            }
            List<Topic> topics =
                    peers.stream().map(peer -> Gossip.on(peer).topic("news")).toList();
            own.run(Duration.ofSeconds(5));
            topics.forEach(topic -> topic.publish("x".repeat(2000)));
            own.run(Duration.ofSeconds(5));
            return peers.stream()
                    .map(peer -> Gossip.on(peer).counters())
                    .toList()
                    .toString();
        }
    }

    @Test
    void two_who_know_nothing_but_a_kademlia_network_find_each_other_by_the_topic() {
        Peer seed = open();
        Dht.on(seed, DhtOptions.publicIpfs().mode(DhtOptions.Mode.SERVER));
        List<List<String>> heard = new ArrayList<>();
        List<Topic> topics = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Peer peer = open(seed);
            // Who only asks is in nobody's table: they meet by the topic alone.
            Dht dht = Dht.on(peer, DhtOptions.publicIpfs().mode(DhtOptions.Mode.CLIENT));
            Gossip gossip = Gossip.on(peer);
            gossip.discovery(dht.topicDiscovery());
            topics.add(gossip.topic("chess"));
            heard.add(texts(topics.getLast()));
        }
        assertThat(topics.getFirst().awaitPeers(1, Duration.ofMinutes(1))).isTrue();
        topics.getFirst().publish("e4");
        world.run(Duration.ofSeconds(2));
        assertThat(heard.getLast()).containsExactly("e4");
    }

    @Test
    void a_point_names_again_whom_it_has_named_before() {
        Peer point = world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .protocol(new RendezvousPoint(RendezvousLimits.DEFAULT)));
        List<Peer> peers = List.of(open(point), open(point), open(point));
        List<Topic> topics =
                peers.stream().map(peer -> Gossip.on(peer).topic("chess")).toList();
        world.run(Duration.ofMinutes(3));
        peers.getFirst().connections().stream()
                .filter(connection -> connection.remote().equals(peers.getLast().peerId()))
                .forEach(connection -> connection.close());
        world.run(Duration.ofMinutes(3));
        assertThat(topics.getFirst().peers()).hasSize(2);
    }

    @Test
    void a_neighbour_that_has_stalled_holds_up_one_message_and_not_the_rest() {
        Peer one = open();
        Peer quick = open(one);
        Peer stalled = open(one);
        Topic source = Gossip.on(one).topic("news");
        Gossip.on(quick).topic("news");
        Gossip.on(stalled).topic("news");
        assertThat(source.awaitPeers(2, SOON)).isTrue();
        world.partition(List.of(List.of(one, quick), List.of(stalled)));

        List<Sent> sent = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            sent.add(source.publish(new byte[60_000])
                    .await(Duration.ofSeconds(5))
                    .orElseThrow());
        }
        assertThat(sent.getLast().to()).containsExactly(quick.peerId());

        world.heal();
        world.run(SOON);
        assertThat(source.publish("again").await(SOON).orElseThrow().to()).hasSize(2);
    }

    @Test
    void closing_is_confirmed_when_a_neighbour_has_read_the_last_message() {
        Peer reader = open();
        List<String> heard = texts(Gossip.on(reader).topic("news"));
        Gossip gossip = Gossip.on(open(reader));
        assertThat(gossip.topic("news").awaitPeers(1, SOON)).isTrue();
        gossip.topic("news").publish("last words");

        assertThat(gossip.closeAndConfirm(SOON)).isTrue();
        assertThat(heard).containsExactly("last words");
    }

    @Test
    @StillUses(
            accounts = {
                StillUses.OPEN_STREAM,
                StillUses.UNREAD_DATA,
                "topics.DeliveryConfirmation",
                "topics.PublishTracker",
                "topics.UnconfirmedFrames"
            },
            reason = "the neighbour never reads")
    void a_neighbour_that_answers_pings_but_does_not_read_confirms_nothing() {
        Peer writer = open();
        Peer deaf = open();
        deaf.handle("/meshsub/1.1.0", stream -> world.sleep(Duration.ofHours(1)));
        Topic topic = Gossip.on(writer).topic("n");
        Connection connection = deaf.connect(writer.addresses(), SOON);
        byte[] subscription = {7, 10, 5, 8, 1, 18, 1, 'n'};
        connection.open("/meshsub/1.1.0").write(subscription);
        assertThat(topic.awaitPeers(1, SOON)).isTrue();
        assertThat(topic.publish("unread").await(SOON).orElseThrow().to()).hasSize(1);

        assertThat(Gossip.on(writer).closeAndConfirm(SOON)).isFalse();
        assertThat(connection.ping(SOON)).isPositive();
    }
}
