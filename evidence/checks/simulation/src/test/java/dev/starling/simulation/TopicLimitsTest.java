package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RendezvousLimits;
import dev.starling.config.SwarmConfig;
import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.libp2p.Verdict;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Subscription;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import dev.starling.topics.Gossip;
import dev.starling.topics.RendezvousPoint;
import dev.starling.topics.Topic;
import dev.starling.topics.TopicMessage;
import dev.starling.topics.TopicOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits of topics lie above ordinary use, and the log and the application learn of each loss that they cause. */
@Tag("large")
class TopicLimitsTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed seed = Seed.start(world);
    private final List<String> log = new ArrayList<>();
    private final List<TopicMessage> received = new ArrayList<>();
    private final List<PeerException.Code> failures = new ArrayList<>();

    @AfterEach
    void close() {
        // The polls of a thousand topics take an hour, and a stalled validator keeps its queue.
        Baseline.close(world, List.of("topics.RendezvousSession polls", "internal.host.Mailbox queue"));
    }

    private void configure(PeerOptions options) {
        options.srp(false).protocol(new LogRedirection((level, line) -> log.add(line)));
    }

    private void join(PeerOptions options) {
        configure(options.bootstrap(seed.address()));
    }

    private Peer member() {
        return world.nextNat(NatKind.PRC).peer(this::join);
    }

    private static List<Topic> joinTopics(Peer peer, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Gossip.on(peer).topic("topic " + i, options -> options.warnIfAlone(false)))
                .toList();
    }

    private static long counter(Peer peer, String name) {
        return peer.status().counters().getOrDefault(name, 0L);
    }

    @Test
    void each_of_a_thousand_topics_is_found_within_ten_seconds_of_the_start() {
        joinTopics(member(), 1000);
        List<Topic> sought = new ArrayList<>();
        for (int number : new int[] {0, 32, 500, 999}) {
            sought.add(Gossip.on(member()).topic("topic " + number));
        }

        world.run(ofSeconds(10));

        assertThat(sought).allMatch(topic -> !topic.peers().isEmpty());
        assertThat(log).isEmpty();
    }

    @Test
    void many_topics_without_peers_share_a_few_warnings() {
        Peer peer = member();
        IntStream.range(0, 50).forEach(i -> Gossip.on(peer).topic("topic " + i));

        world.run(ofSeconds(40));

        assertThat(log).hasSize(11).last().asString().contains("further topics without peers");
    }

    @Test
    void the_requests_of_an_idle_peer_do_not_grow_with_its_topics() {
        joinTopics(member(), 1000);
        world.run(ofMinutes(5));
        long before = counter(seed.peer(), "host.rendezvous-answered");

        world.run(ofMinutes(20));

        assertThat(counter(seed.peer(), "host.rendezvous-answered") - before).isBetween(200L, 320L);
    }

    @Test
    void a_topic_beyond_a_neighbours_limit_on_subscriptions_works_once_both_have_joined_it() {
        Peer owner = member();
        Topic last = joinTopics(owner, 1100).getLast();
        Peer guest = member();
        Gossip.on(guest).topic("topic 0").awaitPeers(1, ofSeconds(10));
        world.run(ofSeconds(5));

        Topic joined = Gossip.on(guest).topic(last.name());

        assertThat(joined.awaitPeers(1, ofSeconds(1))).isTrue();
        assertThat(last.awaitPeers(1, ofSeconds(1))).isTrue();
    }

    @Test
    void a_topic_is_found_whose_name_is_longer_than_a_namespace() {
        String name = "x".repeat(1000);
        Gossip.on(member()).topic(name);

        assertThat(Gossip.on(member()).topic(name).awaitPeers(1, ofSeconds(10))).isTrue();
    }

    @Test
    void both_sides_log_the_limit_of_a_rendezvous_point_and_no_advice_blames_the_name() {
        Peer point = world.peer(options -> configure(options.listen("/ip4/0.0.0.0/tcp/4001")
                .protocol(new RendezvousPoint(RendezvousLimits.DEFAULT
                        .registrations(100)
                        .registrationsPerPeer(2)
                        .ttlSeconds(7200, 7200)))));
        Peer peer = world.peer(options -> configure(options.listen("/ip4/0.0.0.0/tcp/4001")
                .bootstrap(point.addresses().getFirst().toString())));
        joinTopics(peer, 2);
        Gossip.on(peer).topic("third");

        world.run(ofSeconds(40));

        assertThat(log)
                .anyMatch(line -> line.contains("2 registrations for each peer") && line.contains("RendezvousLimits"))
                .anyMatch(line -> line.contains("\"third\" has no peers") && line.contains("has reached a limit"))
                .noneMatch(line -> line.contains("secret"));
        assertThat(counter(peer, "limits.rendezvous-refused")).isPositive();
    }

    @Test
    void a_member_that_has_left_is_dialed_for_a_few_minutes_only() {
        Peer server = member();
        Topic topic = Gossip.on(server).topic("news");
        Peer visitor = member();
        Gossip.on(visitor).topic("news");
        topic.awaitPeers(1, ofSeconds(10));
        world.run(ofMinutes(2));
        world.leave(visitor);
        world.run(ofMinutes(8));
        long dials = counter(server, "swarm.dials");

        world.run(ofHours(3));

        assertThat(counter(server, "swarm.dials")).isEqualTo(dials);
    }

    @Test
    void twenty_members_of_one_office_exchange_messages_with_a_public_member() {
        Peer hub = world.nextNat(NatKind.OPEN)
                .peer(options ->
                        configure(options.listen("/ip4/0.0.0.0/tcp/4001").swarm(before -> SwarmConfig.ofMany(1024))));
        Topic center = Gossip.on(hub).topic("news");
        center.subscribe(received::add);
        Consumer<PeerOptions> client = options ->
                configure(options.bootstrap(hub.addresses().getFirst().toString()));
        List<Peer> office = new ArrayList<>(List.of(world.nextNat(NatKind.SYM).peer(client)));
        List<String> heard = new ArrayList<>();
        while (office.size() < 20) {
            world.run(ofSeconds(2));
            office.add(world.nextInSameLan(office.getFirst()).peer(client));
        }
        office.forEach(peer -> Gossip.on(peer).topic("news").subscribe(message -> heard.add(message.text())));
        assertThat(center.awaitPeers(20, ofMinutes(1))).isTrue();

        center.publish("to all");
        office.forEach(peer -> Gossip.on(peer).topic("news").publish("from " + peer.peerId()));
        world.run(ofSeconds(10));

        assertThat(received).hasSize(20);
        assertThat(heard).filteredOn("to all"::equals).hasSize(20);
    }

    /** Publishes a burst of messages to a peer with the given options, and returns that peer's subscription. */
    private Subscription burst(int count, int bytes, Consumer<TopicOptions> options) {
        Topic from = Gossip.on(member()).topic("news");
        Subscription subscription = Gossip.on(member()).topic("news", options).subscribe(received::add);
        subscription.onFailure(lost -> failures.add(lost.code()));
        from.awaitPeers(1, ofSeconds(10));
        for (int i = 0; i < count; i++) {
            from.publish(new byte[bytes]).await(ofSeconds(30));
        }
        world.run(ofMinutes(3));
        return subscription;
    }

    private static Consumer<TopicOptions> validatorThatRuns(Runnable work) {
        return options -> options.validator(message -> {
            work.run();
            return Verdict.ACCEPT;
        });
    }

    @Test
    void a_slow_validator_loses_nothing_even_after_the_seen_cache_has_expired() {
        Subscription subscription = burst(150, 10, validatorThatRuns(() -> world.sleep(ofSeconds(1))));

        assertThat(received).hasSize(150);
        assertThat(subscription.dropped()).isZero();
    }

    @Test
    void the_messages_of_a_stalled_validator_are_counted_and_logged() {
        Subscription subscription = burst(20, 10, validatorThatRuns(() -> world.sleep(ofMinutes(10))));

        assertThat(subscription.dropped()).isEqualTo(20);
        assertThat(failures).containsOnly(PeerException.Code.BUSY);
        assertThat(log).anyMatch(line -> line.contains("the topic \"news\" without validating it"));
    }

    @Test
    void each_message_that_overflows_a_validators_queue_is_counted() {
        Subscription subscription = burst(300, 64 << 10, validatorThatRuns(() -> world.sleep(ofMillis(600))));

        assertThat(subscription.dropped()).isPositive().isEqualTo(300 - received.size());
    }

    @Test
    void messages_above_the_receivers_size_limit_are_counted_and_logged() {
        Subscription subscription = burst(3, 200, options -> options.messageBytesMax(100));

        assertThat(subscription.dropped()).isEqualTo(3);
        assertThat(failures).containsOnly(PeerException.Code.TOO_LARGE);
        assertThat(log).anyMatch(line -> line.contains("100 bytes") && line.contains("TopicOptions.messageBytesMax"));
    }

    /** Returns the sequence numbers that a receiver gets before and after the author's restart with an earlier clock. */
    private List<Long> numbersAroundRestart(Consumer<PeerOptions> options) {
        Peer author = world.nextNat(NatKind.PRC).peer(options.andThen(this::join));
        Gossip.on(member()).topic("news").subscribe(received::add);
        Gossip.on(author).topic("news").awaitPeers(1, ofSeconds(10));
        Gossip.on(author).topic("news").publish("before");
        world.run(ofMinutes(3));
        SimulatedHost machine = world.host(author);
        StoppedPeer absent = world.crash(author);
        machine.shiftClock(ofMinutes(-10));
        Topic topic = Gossip.on(world.restart(absent)).topic("news");
        topic.awaitPeers(1, ofSeconds(30));
        topic.publish("after");
        world.run(ofSeconds(5));
        return received.stream()
                .map(message -> ByteBuffer.wrap(message.id().toArray()))
                .map(id -> id.getLong(id.limit() - Long.BYTES))
                .toList();
    }

    @Test
    void sequence_numbers_keep_increasing_after_a_restart_with_an_earlier_clock() {
        MemoryStore store = new MemoryStore();

        assertThat(numbersAroundRestart(options -> options.store(store)))
                .hasSize(2)
                .isSorted();
    }

    @Test
    void neighbours_hear_an_author_without_a_store_after_a_restart_with_an_earlier_clock() {
        assertThat(numbersAroundRestart(options -> {})).hasSize(2);
    }
}
